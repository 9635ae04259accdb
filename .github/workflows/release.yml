# For a tag vVERSION: tests, then a draft of a release with all files, and the Maven artifacts staged at Maven Central. People publish both (CONTRIBUTING.md).
name: release
on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    uses: ./.github/workflows/build.yml

  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: ./.github/actions/maven
      - name: Archive, Debian package, and what is in them
        run: >-
          mvn -B -ntp -Plaunch -pl dist -am package
          org.cyclonedx:cyclonedx-maven-plugin:2.9.3:makeBom -DoutputFormat=json -DoutputName=cyclonedx
      - name: Chart
        run: helm package deploy/helm/miso --destination dist/target
      - name: Collect, which fails where the tag is not the version
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir files
          cp "dist/target/miso-$version.tar.gz" "dist/target/miso_${version}_all.deb" files
          cp dist/target/cyclonedx.json "files/miso-$version.cyclonedx.json"
          cp "dist/target/miso-$version.tgz" "files/miso-chart-$version.tgz"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: packages
          path: files
          if-no-files-found: error

  image:
    needs: packages
    strategy:
      matrix:
        include:
          - architecture: amd64
            runner: ubuntu-24.04
          - architecture: arm64
            runner: ubuntu-24.04-arm
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: packages
          path: files
      - name: Build
        env:
          ARCHITECTURE: ${{ matrix.architecture }}
        run: |
          version=${GITHUB_REF_NAME#v}
          mkdir image
          deploy/image/build "image/miso-image-$version-$ARCHITECTURE.tar" "files/miso-$version.tar.gz"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: image-${{ matrix.architecture }}
          path: image
          if-no-files-found: error

  maven:
    needs: [build, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: maven-central
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          server-id: central
          server-username: CENTRAL_USERNAME
          server-password: CENTRAL_PASSWORD
          gpg-private-key: ${{ secrets.GPG_PRIVATE_KEY }}
          gpg-passphrase: MAVEN_GPG_PASSPHRASE
      - uses: ./.github/actions/maven
      - name: Stage
        env:
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
        run: >-
          mvn -B -ntp -Prelease -DskipTests -pl function-test,spring-boot-starter,bom -am deploy
          "-Dmiso.repository=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Keep what was staged
        run: |
          mkdir maven
          cp target/central-publishing/central-bundle.zip "maven/miso-maven-${GITHUB_REF_NAME#v}.zip"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: maven
          path: maven
          if-no-files-found: error

  draft:
    needs: maven
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          path: files
          merge-multiple: true
      - name: Checksums and draft
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cd files
          sha256sum -- * >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --draft --generate-notes -- *
