---
bugfixes:
  - A run with an encrypted ``-e @FILE`` gets its reports. It called its results damaged if it had to offer a command.
