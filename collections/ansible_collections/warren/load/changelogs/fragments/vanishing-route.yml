---
bugfixes:
  - netns_hosts - the route of an interface that is being removed no longer counts as a range in use.
