---
argument_specs:
  main:
    short_description: Prepare a host to send load or run hollow workers
    description:
      - Sets the fact C(generator_python) to a Python of the host with grpcio, protobuf, hpack and jmespath, which come from the controller if they are not
        there.
    options:
      generator_base_python:
        description: Which Python of the host is used, by name or path. By default the first one that is 3.10 or newer.
        type: str
        default: ""
      generator_requirements:
        description: The libraries, as pip takes them. By default what the collection's C(requirements.txt) asks for.
        type: list
        elements: str
