---
breaking_changes:
  - The controller needs the Python libraries jmespath, protobuf and google-re2. A playbook that lacks one refuses to
    start, and prints the pip command. The install line of the README lists all libraries.
minor_changes:
  - A run is judged on the controller. It therefore gets its verdicts even if the generator is lost, and a generator
    needs jmespath only for the capacity search.
  - A crashed node, a worker that is down, a lost service or surplus containers skip the later steps that they would
    spoil, unless ``warren_load_give_up`` is false. ``qualify.yml`` starts no fault if no container ran in its load.
bugfixes:
  - The README's install line lacked a library that ``ab.yml`` needs.
  - A series on a controller that can neither import nor download the load engine's libraries is refused once, instead
    of failing in each of its runs.
