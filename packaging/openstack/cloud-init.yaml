#cloud-config
# User data that makes a server a node of a cluster that runs. For images of Debian 12, with hearth in them or without.
# Fill in the first file. `hearth token create --for node` prints the token and the peers.
# The metadata service would give this file to every program on the server.
disable_ec2_metadata: true

write_files:
  - path: /run/hearth/join
    permissions: "0600"
    content: |
      # Where the Debian package is: https://HOST/hearth_VERSION_amd64.deb or file:/PATH. Not used if the image has hearth.
      PACKAGE=
      # Nodes that run, HOST:PORT, separated by commas.
      PEERS=
      HEARTH_JOIN_TOKEN=
      # More options of `hearth join`. With --label votes=no the node only reads meters.
      OPTIONS=

  - path: /run/hearth/start
    content: |
      # Without `set -e`: in the file above, a template asks the first node for the token, and that node may not be ready.
      set -u
      export HOME=/root
      . /run/hearth/join
      export HEARTH_JOIN_TOKEN
      if ! command -v hearth >/dev/null; then
          /usr/lib/apt/apt-helper download-file "$PACKAGE" /run/hearth/hearth.deb || exit 1
          apt-get install -y --no-install-recommends /run/hearth/hearth.deb || exit 1
      fi
      [ -e /etc/hearth/hearth.toml ] || dpkg-reconfigure hearth
      # 20 minutes, because the peers may be new servers, too.
      attempts=120
      until . /run/hearth/join && hearth join --config /etc/hearth/hearth.toml --peer "$PEERS" --take-settings $OPTIONS; do
          attempts=$((attempts - 1))
          [ "$attempts" -gt 0 ] || exit 1
          sleep 10
      done
      rm /run/hearth/join
      systemctl enable --now hearth

runcmd:
  - [sh, /run/hearth/start]
