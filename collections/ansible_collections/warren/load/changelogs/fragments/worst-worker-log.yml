---
bugfixes:
  - A red run with more than five workers now also keeps the logs of the workers that are worst in memory, growth,
    logged errors or CPU, and of those on which containers died, resources leaked or a finding saw waste.
