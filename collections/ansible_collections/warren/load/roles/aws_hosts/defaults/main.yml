---
# Everything that the settings say, see role cluster. Set warren_load_*, never this.
aws_hosts_settings: "{{ lookup('warren.load.cloud_hosts') }}"
# Who owns Debian's images.
aws_hosts_image_owner: "136693071363"
# Says from which address it was asked.
aws_hosts_address_url: https://checkip.amazonaws.com
aws_hosts_network: 10.77.0.0/16
aws_hosts_mine:
  "tag:warren-load-run": "{{ aws_hosts_settings.name }}"
# By these the route table is found again.
aws_hosts_route_tags:
  Name: "{{ aws_hosts_settings.resource }}"
  warren-load-run: "{{ aws_hosts_settings.name }}"
aws_hosts_alive: [pending, running, stopping, stopped]
# A forgotten host ends itself: it is terminated when it shuts down, and it shuts down when its time is over.
aws_hosts_user_data: "{{ aws_hosts_plan.user_data }}"
