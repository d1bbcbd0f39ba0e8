---
# A healthy load beside services that keep failing, as after the deployment of a bad image:
#
#     ansible-playbook playbooks/soak.yml -e services_file=examples/failing-services.yml -e hold=5m
- weight: 9
- failing: true
  replicas: 2
  # Hollow workers let the containers of a failing kind exit. Real workers need an image whose default command fails.
  image: docker.io/curlimages/curl:latest
