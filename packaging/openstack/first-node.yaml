#cloud-config
# User data that makes a server the first node of a new cluster. For images of Debian 12, with hearth in them or without.
# Fill in the first file. Afterwards root is logged in to the cluster on this server.
write_files:
  - path: /run/hearth/found
    permissions: "0600"
    content: |
      # Where the Debian package is: https://HOST/hearth_VERSION_amd64.deb or file:/PATH. Not used if the image has hearth.
      PACKAGE=
      # Name of the cluster.
      CLUSTER=
      # How many nodes vote, an odd number; 5 if it is empty.
      VOTERS=
      # mysql://USER:PASSWORD@HOST:PORT/DATABASE. Without it, readings wait on the nodes.
      DATABASE=
      # For templates: a command that takes a token for other nodes in HEARTH_JOIN_TOKEN.
      HAND_OVER=

  - path: /run/hearth/start
    content: |
      set -eu
      . /run/hearth/found
      export HOME=/root
      if ! command -v hearth >/dev/null; then
          /usr/lib/apt/apt-helper download-file "$PACKAGE" /run/hearth/hearth.deb
          apt-get install -y --no-install-recommends /run/hearth/hearth.deb
      fi
      umask 027
      {
          echo '[node]'
          echo "name = \"$(hostname)\""
          echo 'data_dir = "/var/lib/hearth/node"'
          echo "listen = \"$(hostname -I | cut -d ' ' -f 1):7400\""
          [ -z "$VOTERS" ] || printf '[membership]\nvoters = %s\n' "$VOTERS"
          [ -z "$DATABASE" ] || printf '[mysql]\nendpoints = ["%s"]\n' "$DATABASE"
      } >/etc/hearth/hearth.toml
      chown hearth: /etc/hearth/hearth.toml
      rm /run/hearth/found
      hearth init --config /etc/hearth/hearth.toml --cluster-name "${CLUSTER:-hearth}"
      systemctl enable --now hearth
      [ -n "$HAND_OVER" ] || exit 0
      # The token lets in the other servers of the template, and those that are added to it later.
      attempts=60
      until made=$(hearth token create --for node --name template --uses 1000 --expires 3650d -o json); do
          attempts=$((attempts - 1))
          [ "$attempts" -gt 0 ] || exit 1
          sleep 1
      done
      export HEARTH_JOIN_TOKEN=$(echo "$made" | sed -n 's/.*"token": "\(hearth-join_[^"]*\)".*/\1/p')
      eval "$HAND_OVER"

runcmd:
  - [sh, /run/hearth/start]
