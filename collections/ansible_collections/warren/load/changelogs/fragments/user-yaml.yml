---
minor_changes:
  - Files of services, objectives and scenarios accept merge keys, ``!vault`` values, UTF-16 and keys in any letter case. Errors name the line.
  - "``warren_load_services_file`` reads Warren's service manifests. Warnings name the parts of a services or objectives file that have no effect."
bugfixes:
  - Changing the unit of an objective converts the limits that it inherits.
  - A large services file no longer slows down every task. Its size limit counts expanded aliases.
  - With ansible-core 2.22, a vaulted value no longer moves ``junit.xml`` or changes its cases or the verdict line.
