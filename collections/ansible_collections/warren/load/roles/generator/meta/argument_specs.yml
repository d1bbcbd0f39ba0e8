---
argument_specs:
  main:
    short_description: Prepare a host to send load or run hollow workers
    description:
      - Sets the fact C(generator_python) to a Python interpreter on the host. That interpreter can import grpcio, protobuf, hpack and jmespath. Missing
        libraries are copied from the controller.
    options:
      generator_base_python:
        description: The Python to use on the host, by name or path. By default the first one that is 3.10 or newer.
        type: str
        default: ""
      generator_requirements:
        description: The libraries, as pip requirement specifiers. Defaults to the collection's C(requirements.txt).
        type: list
        elements: str
