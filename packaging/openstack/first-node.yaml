#cloud-config
# User data that makes a server the first node of a new cluster. For images of Debian 12, with hearth in them or without.
# Fill in the first file. Afterwards root is logged in to the cluster on this server.
# The metadata service would give this file to every program on the server.
disable_ec2_metadata: true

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
      # mysql://USER:PASSWORD@HOST:PORT/DATABASE in single quotes, with %27, %22 and %5C for quotes and a backslash in the password.
      # Without it, readings wait on the nodes.
      DATABASE=
      # For templates: how many nodes join beside the voters.
      WORKERS=
      # For templates: a command that passes on the token for the other nodes, which is in /run/hearth/token.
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
      umask 077
      {
          echo '[node]'
          echo "name = \"$(hostname)\""
          echo 'data_dir = "/var/lib/hearth/node"'
          echo "listen = \"$(hostname -I | cut -d ' ' -f 1):7400\""
          [ -z "$VOTERS" ] || printf '[membership]\nvoters = %s\n' "$VOTERS"
          [ -z "$DATABASE" ] || printf '[mysql]\nendpoints = ["%s"]\n' "$DATABASE"
      } >/etc/hearth/hearth.toml
      chmod 600 /etc/hearth/hearth.toml
      chown hearth: /etc/hearth/hearth.toml
      rm /run/hearth/found
      hearth init --config /etc/hearth/hearth.toml --cluster-name "${CLUSTER:-hearth}"
      systemctl enable --now hearth
      [ -n "$HAND_OVER" ] || exit 0
      # The token lets in the servers that the template creates now, and no others.
      others=$((${VOTERS:-5} - 1 + ${WORKERS:-0}))
      attempts=60
      until made=$(hearth token create --for node --uses "$others" --expires 2h -o json); do
          attempts=$((attempts - 1))
          [ "$attempts" -gt 0 ] || exit 1
          sleep 1
      done
      echo "$made" | sed -n 's/.*"token": "\(hearth-join_[^"]*\)".*/\1/p' >/run/hearth/token
      eval "$HAND_OVER"

runcmd:
  - [sh, /run/hearth/start]
