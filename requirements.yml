---
# Collections that the cloud inventories need beside warren.load itself (which lies in collections/); all else needs none of them. The `ansible`
# package from PyPI brings all three. Lower bounds only.
# Their Python libraries: boto3; requests and python-dateutil; requests and google-auth.
collections:
  - name: amazon.aws
    version: ">=10.0.0"
  - name: hetzner.hcloud
    version: ">=6.4.0"
  - name: google.cloud
    version: ">=1.10.0"
