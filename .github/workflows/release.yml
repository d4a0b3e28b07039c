# A tag such as v0.1.0 publishes that version. Each step is a command that can be run by hand; CONTRIBUTING.md says what to do before.
name: release
on:
  push: { tags: ['v[0-9]+.[0-9]+.[0-9]+'] }
permissions:
  contents: read
jobs:
  check:
    uses: ./.github/workflows/ci.yml
  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: mkdir release
      - run: ./bin/prepare-release "$GITHUB_REF_NAME" >release/notes.md
      # sudo has a PATH of its own, and preserves no other: `env` brings back the one that leads to this Node.
      - run: sudo --preserve-env=CI env "PATH=$PATH" ./bin/quickstart --infra local
      - run: sudo --preserve-env=CI env "PATH=$PATH" ./bin/pack release
      - run: >-
          sudo --preserve-env=CI env "PATH=$PATH" REDLOCK_CHAOS_PACKAGE="$(echo "$PWD"/release/*.tgz)"
          npx vitest run --project e2e tests/package/package-managers.e2e.test.ts
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: release
          if-no-files-found: error
  publish:
    needs: [check, package]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      id-token: write # npm trusts this workflow by its OIDC token, so the repository stores no npm token
    steps:
      - uses: actions/setup-node@v7
        with: { node-version: 26, package-manager-cache: false }
      - uses: actions/download-artifact@v8
        with: { name: release }
      # The first version is published by hand. If npm has this very tarball, the release goes on.
      - run: |
          packed=sha512-$(openssl dgst -sha512 -binary ./redlock-chaos-*.tgz | base64 --wrap=0)
          published=$(npm view "redlock-chaos@${GITHUB_REF_NAME#v}" dist.integrity || true)
          [ "$published" = "$packed" ] || npm publish ./redlock-chaos-*.tgz --provenance --access public
  release:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with: { name: release }
      - run: gh release create "$GITHUB_REF_NAME" ./redlock-chaos-*.tgz --notes-file notes.md --verify-tag
        env:
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
  image:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v7
      # Names of images are in lower case, and those of repositories need not be.
      - run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker build --tag "$image" .
          docker run --rm --cap-add SYS_ADMIN --security-opt apparmor=unconfined "$image" run failover --lock sentinel,redlock
          echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          docker push "$image"
        env:
          GH_TOKEN: ${{ github.token }}
