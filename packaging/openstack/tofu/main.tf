# A hearth cluster. The first node makes it, and a token for the others. They get the token from it by SSH, so nobody types it.

resource "openstack_networking_secgroup_v2" "access" {
  name = var.name
}

resource "openstack_networking_secgroup_rule_v2" "consoles" {
  for_each = toset(["22", "7400"])

  security_group_id = openstack_networking_secgroup_v2.access.id
  direction         = "ingress"
  ethertype         = "IPv4"
  protocol          = "tcp"
  port_range_min    = each.value
  port_range_max    = each.value
  remote_ip_prefix  = var.consoles_from
}

resource "openstack_networking_secgroup_rule_v2" "nodes" {
  for_each = toset(["22", "7400"])

  security_group_id = openstack_networking_secgroup_v2.access.id
  direction         = "ingress"
  ethertype         = "IPv4"
  protocol          = "tcp"
  port_range_min    = each.value
  port_range_max    = each.value
  remote_group_id   = openstack_networking_secgroup_v2.access.id
}

resource "openstack_compute_servergroup_v2" "apart" {
  name     = var.name
  policies = ["anti-affinity"]
}

# There may be more workers than hosts.
resource "openstack_compute_servergroup_v2" "spread" {
  name     = "${var.name}-workers"
  policies = ["soft-anti-affinity"]
}

# With this key a server gets the token from the first node, and can do nothing else there.
resource "tls_private_key" "joining" {
  algorithm = "ED25519"
}

# By this key the others know the first node.
resource "tls_private_key" "first" {
  algorithm = "ED25519"
}

# How many servers there were at first. The first node's token admits no more.
resource "terraform_data" "first_size" {
  input = var.voters + var.workers

  lifecycle {
    ignore_changes = [input]
  }
}

locals {
  package = "PACKAGE='${var.package}'"

  # The token is known on the first node only.
  hand_over = join("", [
    "HAND_OVER='mkdir -p /root/.ssh; echo restrict,command=\\\"cat /run/hearth/token\\\" ",
    trimspace(tls_private_key.joining.public_key_openssh), " >>/root/.ssh/authorized_keys'",
  ])

  first_node = join("\n", [
    replace(replace(replace(replace(replace(replace(file("${path.module}/../first-node.yaml"),
      "PACKAGE=", local.package),
      "CLUSTER=", "CLUSTER='${var.name}'"),
      "VOTERS=", "VOTERS=${var.voters}"),
      "WORKERS=", "WORKERS=${var.workers}"),
      "DATABASE=", "DATABASE='${var.database}'"),
    "HAND_OVER=", local.hand_over),
    yamlencode({ ssh_keys = {
      ed25519_private = tls_private_key.first.private_key_openssh
      ed25519_public  = trimspace(tls_private_key.first.public_key_openssh)
    } }),
  ])

  first_address = openstack_compute_instance_v2.first.access_ip_v4

  ask_for_token = join("; ", [
    "echo ${base64encode(tls_private_key.joining.private_key_openssh)} | base64 -d >/run/hearth/key",
    "chmod 600 /run/hearth/key",
    "echo ${local.first_address} ${trimspace(tls_private_key.first.public_key_openssh)} >/run/hearth/first",
    "HEARTH_JOIN_TOKEN=$(ssh -T -i /run/hearth/key -o BatchMode=yes -o UserKnownHostsFile=/run/hearth/first root@${local.first_address})",
  ])

  other_node = replace(replace(replace(file("${path.module}/../cloud-init.yaml"),
    "PACKAGE=", local.package),
    "PEERS=", "PEERS=${local.first_address}:7400"),
  "HEARTH_JOIN_TOKEN=", var.join_token == "" ? local.ask_for_token : "HEARTH_JOIN_TOKEN=${var.join_token}")
}

resource "openstack_compute_instance_v2" "first" {
  name            = "${var.name}-first"
  image_name      = var.image
  flavor_name     = var.flavor
  key_pair        = var.key_pair
  security_groups = [openstack_networking_secgroup_v2.access.name]
  user_data       = local.first_node

  network {
    name = var.network
  }

  scheduler_hints {
    group = openstack_compute_servergroup_v2.apart.id
  }

  # Changes apply to new servers only. Another image, key pair, network or name would erase the node, and a flavor restart all at once.
  lifecycle {
    ignore_changes = all

    precondition {
      condition     = var.voters + var.workers <= terraform_data.first_size.input || var.join_token != ""
      error_message = "Added servers need join_token: see `hearth token create --for node --uses N`."
    }
  }
}

resource "openstack_compute_instance_v2" "voters" {
  count = var.voters - 1

  name            = "${var.name}-voter-${count.index}"
  image_name      = var.image
  flavor_name     = var.flavor
  key_pair        = var.key_pair
  security_groups = [openstack_networking_secgroup_v2.access.name]
  user_data       = local.other_node

  network {
    name = var.network
  }

  scheduler_hints {
    group = openstack_compute_servergroup_v2.apart.id
  }

  lifecycle {
    ignore_changes = all
  }
}

resource "openstack_compute_instance_v2" "workers" {
  count = var.workers

  name            = "${var.name}-worker-${count.index}"
  image_name      = var.image
  flavor_name     = coalesce(var.worker_flavor, var.flavor)
  key_pair        = var.key_pair
  security_groups = [openstack_networking_secgroup_v2.access.name]
  user_data       = replace(local.other_node, "OPTIONS=", "OPTIONS='--label votes=no'")

  network {
    name = var.network
  }

  scheduler_hints {
    group = openstack_compute_servergroup_v2.spread.id
  }

  lifecycle {
    ignore_changes = all
  }
}
