---
# Publishes the collection as a release and the execution environment as an image for each tag v*. Both are attested, and the image has an SBOM. Copy
# this file into .github/workflows of the repository with the playbooks.
name: Release
on:
  push: {tags: ["v*"]}
permissions: {}
concurrency:
  group: release
jobs:
  collection:
    runs-on: ubuntu-26.04
    timeout-minutes: 15
    permissions:
      attestations: write
      contents: write  # for the release
      id-token: write  # signs the attestations
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with: {python-version: "3.15"}
      - name: Set up Ansible
        run: make setup
      - name: Build the collection
        run: .venv/bin/ansible-galaxy collection build --output-path dist collections/ansible_collections/warren/load
      - name: Attest where it was built
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6  # v4.2.2
        with: {subject-path: dist/*.tar.gz}
      - name: Release it
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/*.tar.gz
        env:
          GH_TOKEN: ${{ github.token }}

  execution-environment:
    runs-on: ubuntu-26.04
    timeout-minutes: 45
    permissions:
      attestations: write
      contents: read
      id-token: write  # signs the attestations
      packages: write  # for the image
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {persist-credentials: false}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with: {python-version: "3.15"}
      - name: Set up ansible-builder
        run: make setup && .venv/bin/python scripts/packages.py ansible-builder
      - name: Resolve the base image to its digest
        id: base
        run: |
          base="$(yq .images.base_image.name execution-environment.yml)"
          digest="$(skopeo inspect --format '{{.Digest}}' "docker://$base")"
          echo "image=${base%:*}@$digest" >> "$GITHUB_OUTPUT"
      - name: Build the image
        run: .venv/bin/ansible-builder build --container-runtime docker --build-arg EE_BASE_IMAGE="$BASE" --tag execution-environment
        env:
          BASE: ${{ steps.base.outputs.image }}
      - name: Push the image
        id: push
        run: |
          name="ghcr.io/${GITHUB_REPOSITORY,,}/execution-environment"
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker tag execution-environment "$name:$GITHUB_REF_NAME"
          docker push "$name:$GITHUB_REF_NAME"
          digest="$(skopeo inspect --format '{{.Digest}}' "docker://$name:$GITHUB_REF_NAME")"
          printf '%s\n' "name=$name" "digest=$digest" >> "$GITHUB_OUTPUT"
        env:
          TOKEN: ${{ github.token }}
      - name: List all software in it
        uses: anchore/sbom-action@dfcb83b97731532d72be422cbc51ee64adb6fd56  # v0.24.4
        with:
          image: ${{ steps.push.outputs.name }}@${{ steps.push.outputs.digest }}
          output-file: sbom.spdx.json
          upload-release-assets: false
      - name: Attest the list
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6  # v4.2.2
        with:
          subject-name: ${{ steps.push.outputs.name }}
          subject-digest: ${{ steps.push.outputs.digest }}
          sbom-path: sbom.spdx.json
          push-to-registry: true
          create-storage-record: false
      - name: Attest where it was built
        uses: actions/attest@1e69f48acb82d1966a394da916b4c1698aa569d6  # v4.2.2
        with:
          subject-name: ${{ steps.push.outputs.name }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
