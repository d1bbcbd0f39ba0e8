---
# The groups are there before their hosts are.
managers: {hosts: {}}
workers: {hosts: {}}
generators: {hosts: {}}
