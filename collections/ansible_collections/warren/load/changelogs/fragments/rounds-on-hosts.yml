---
minor_changes:
  - ab playbook - rounds run on the first generator, such as one Lima VM. The controller needs neither Linux nor root.
  - ab playbook - if the programs must run one after the other, the plan says what to change.
  - ab playbook - the default comparison also tests 1000 services, 100 nodes and 1000 containers, and takes about 12 minutes. Give ``runs`` to leave those out.
  - ab and compare playbooks - a comparison that passes is no longer headed ``NOT ENOUGH RUNS``, and says what was ruled out. Its stored verdict is unchanged.
bugfixes:
  - ab playbook - a full disk during a round stops the comparison with an error, instead of counting against a program.
  - ab and compare playbooks - a function that cost almost nothing in the base is no longer reported with a gain of thousands of percent.
