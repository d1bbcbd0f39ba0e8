---
bugfixes:
  - The summary names the remedy if containerd's shim is missing, or too new for the containerd that Warren embeds.
  - Lima VMs that ``hosts_up`` created get the controller's time before Warren starts. New ones pass its proxy to logins.
  - A manager that is listed by its alias in the SSH configuration is found.
  - Behind a proxy, a certificate for another name points to ``warren_load_tls_name``, and HTTP 400 to a client certificate.
  - With containerd 2, ``warren_load_image_pull=before`` uses the login's proxy and CA.
  - On Hetzner, the plan refuses a deprecated or missing image, and a slow creation is no longer killed after 10 minutes.
  - A request that is too large is no longer reported as a reply that is too large.
