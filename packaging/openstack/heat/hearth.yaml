heat_template_version: 2018-08-31

description: >
  A hearth cluster. The first node makes the cluster and a token; Heat hands the token to the others, so nobody types it.

parameter_groups:
  - label: What it runs on
    parameters: [image, package, flavor, worker_flavor, network, key_name]
  - label: How large it is
    parameters: [voters, workers, join_token]
  - label: What it does
    parameters: [cluster_name, database, consoles_from]

# Heat would rebuild, replace or restart all servers at once for a change of a parameter that is marked immutable, or else ignore it.
parameters:
  image:
    type: string
    description: ID of an image of Debian 12, with hearth in it or without
    immutable: true
    constraints:
      # Heat looks a name up again at each update, and would rebuild all servers once a newer image has that name.
      - allowed_pattern: "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
        description: "Give the ID of the image, not its name: openstack image show -f value -c id NAME"
      - custom_constraint: glance.image
  package:
    type: string
    default: ""
    description: Where the Debian package of hearth is, for an image without hearth. An address, https://..
  flavor:
    type: string
    description: Of the nodes that vote
    immutable: true
    constraints: [{custom_constraint: nova.flavor}]
  worker_flavor:
    type: string
    default: ""
    description: Of the other nodes; empty for the same
    immutable: true
  network:
    type: string
    description: Network of the nodes. From it they reach the database, the gateways of the meters and the address of Heat
    immutable: true
    constraints: [{custom_constraint: neutron.network}]
  key_name:
    type: string
    description: Key pair for logging in to the servers by SSH
    immutable: true
    constraints: [{custom_constraint: nova.keypair}]
  voters:
    type: number
    default: 3
    description: Nodes that vote, each on another host. Of 3 one may fail, of 5 two
    constraints: [{allowed_values: [3, 5]}]
  workers:
    type: number
    default: 0
    description: More nodes, which only read meters
    constraints: [{range: {min: 0}}]
  join_token:
    type: string
    hidden: true
    default: ""
    description: For servers that an update adds, from `hearth token create --for node --uses N`. Empty when the stack is created
    constraints: [{allowed_pattern: "(hearth-join_[A-Za-z0-9_-]+)?", description: "Give only the token, which begins with hearth-join_"}]
  cluster_name:
    type: string
    default: hearth
    immutable: true
    constraints: [{allowed_pattern: "[A-Za-z0-9._-]+", description: "letters, digits, dots and hyphens"}]
  database:
    type: string
    hidden: true
    default: ""
    description: mysql://USER:PASSWORD@HOST:PORT/DATABASE. Without it readings wait on the nodes
    immutable: true
    constraints:
      - allowed_pattern: "[^'\"\\\\\\n]*"
        description: "In the password, write %27, %22 and %5C for quotes and a backslash"
  consoles_from:
    type: string
    description: Network from which people and programs reach the nodes, on ports 7400 and 22, such as 10.20.0.0/16
    constraints:
      - allowed_pattern: "[0-9.]+/([89]|[12][0-9]|3[0-2])"
        description: "Name your own IPv4 network, with a prefix of at least 8 bits"
      - custom_constraint: net_cidr

conditions:
  same_flavor: {equals: [{get_param: worker_flavor}, ""]}
  first_token: {equals: [{get_param: join_token}, ""]}

# A server reads its user data only when it is new: changed parameters leave the others as they are.
resources:
  access:
    type: OS::Neutron::SecurityGroup
    properties:
      name: {get_param: "OS::stack_name"}
      rules:
        - {protocol: tcp, port_range_min: 7400, port_range_max: 7400, remote_ip_prefix: {get_param: consoles_from}}
        - {protocol: tcp, port_range_min: 22, port_range_max: 22, remote_ip_prefix: {get_param: consoles_from}}
        - {protocol: tcp, port_range_min: 7400, port_range_max: 7400, remote_mode: remote_group_id}

  apart:
    type: OS::Nova::ServerGroup
    properties:
      policies: [anti-affinity]

  # There may be more workers than hosts.
  spread:
    type: OS::Nova::ServerGroup
    properties:
      policies: [soft-anti-affinity]

  first:
    type: OS::Nova::Server
    properties:
      name: {list_join: ["-", [{get_param: "OS::stack_name"}, first]]}
      image: {get_param: image}
      flavor: {get_param: flavor}
      key_name: {get_param: key_name}
      networks: [{network: {get_param: network}}]
      security_groups: [{get_resource: access}]
      scheduler_hints: {group: {get_resource: apart}}
      user_data_format: RAW
      user_data_update_policy: IGNORE
      user_data:
        str_replace:
          template: {get_file: ../first-node.yaml}
          params:
            PACKAGE=: {list_join: ["", ["PACKAGE='", {get_param: package}, "'"]]}
            CLUSTER=: {list_join: ["", ["CLUSTER='", {get_param: cluster_name}, "'"]]}
            VOTERS=: {str_replace: {template: VOTERS=N, params: {N: {get_param: voters}}}}
            WORKERS=: {str_replace: {template: WORKERS=N, params: {N: {get_param: workers}}}}
            DATABASE=: {list_join: ["", ["DATABASE='", {get_param: database}, "'"]]}
            HAND_OVER=:
              str_replace:
                template: >-
                  HAND_OVER='echo "X-Auth-Token: KEY" >/run/hearth/header;
                  sed "s/.*/{\"status\": \"SUCCESS\", \"id\": \"token\", \"data\": \"&\"}/" /run/hearth/token |
                  curl --fail --silent --show-error --retry 10 -H @/run/hearth/header -H "Content-Type: application/json" -d @- ADDRESS'
                params:
                  KEY: {get_attr: [handed_over, token]}
                  ADDRESS: {get_attr: [handed_over, endpoint]}

  handed_over:
    type: OS::Heat::WaitConditionHandle

  founded:
    type: OS::Heat::WaitCondition
    depends_on: first
    properties:
      handle: {get_resource: handed_over}
      timeout: 1200

  # What all other nodes do. The attribute is {"token": "hearth-join_.."}, as text.
  join:
    type: OS::Heat::Value
    properties:
      type: string
      value:
        str_replace:
          template: {get_file: ../cloud-init.yaml}
          params:
            PACKAGE=: {list_join: ["", ["PACKAGE='", {get_param: package}, "'"]]}
            PEERS=: {list_join: ["", ["PEERS=", {get_attr: [first, first_address]}, ":7400"]]}
            HEARTH_JOIN_TOKEN=:
              list_join:
                - ""
                - - HEARTH_JOIN_TOKEN=
                  - if: [first_token, {str_split: ['"', {get_attr: [founded, data]}, 3]}, {get_param: join_token}]

  # One after the other: where there are just as many hosts, two at once may end on the same one, and in an error.
  more_voters:
    type: OS::Heat::ResourceGroup
    update_policy:
      batch_create: {max_batch_size: 1}
    properties:
      count: {yaql: {expression: "$.data - 1", data: {get_param: voters}}}
      resource_def:
        type: OS::Nova::Server
        properties:
          name: {list_join: ["-", [{get_param: "OS::stack_name"}, voter, "%index%"]]}
          image: {get_param: image}
          flavor: {get_param: flavor}
          key_name: {get_param: key_name}
          networks: [{network: {get_param: network}}]
          security_groups: [{get_resource: access}]
          scheduler_hints: {group: {get_resource: apart}}
          user_data_format: RAW
          user_data_update_policy: IGNORE
          user_data: {get_attr: [join, value]}

  other_nodes:
    type: OS::Heat::ResourceGroup
    properties:
      count: {get_param: workers}
      resource_def:
        type: OS::Nova::Server
        properties:
          name: {list_join: ["-", [{get_param: "OS::stack_name"}, worker, "%index%"]]}
          image: {get_param: image}
          flavor: {if: [same_flavor, {get_param: flavor}, {get_param: worker_flavor}]}
          key_name: {get_param: key_name}
          networks: [{network: {get_param: network}}]
          security_groups: [{get_resource: access}]
          scheduler_hints: {group: {get_resource: spread}}
          user_data_format: RAW
          user_data_update_policy: IGNORE
          user_data:
            str_replace:
              # A text also while the value is not known yet.
              template: {list_join: ["", [{get_attr: [join, value]}]]}
              params: {OPTIONS=: "OPTIONS='--label votes=no'"}

outputs:
  console:
    description: The web console, on the first node
    value: {list_join: ["", ["https://", {get_attr: [first, first_address]}, ":7400"]]}
  nodes:
    description: Addresses of the other nodes
    value:
      voters: {get_attr: [more_voters, first_address]}
      workers: {get_attr: [other_nodes, first_address]}
