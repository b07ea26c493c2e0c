variable "name" {
  description = "Name of the cluster; the names of the servers begin with it."
  type        = string
  default     = "hearth"

  validation {
    condition     = can(regex("^[A-Za-z0-9-]+$", var.name))
    error_message = "The name is part of host names: use letters, digits and hyphens."
  }
}

variable "image" {
  description = "Name of an image of Debian 12, with hearth in it or without."
  type        = string
}

variable "package" {
  description = "Where the Debian package of hearth is, for an image without hearth: https://HOST/hearth_VERSION_amd64.deb"
  type        = string
  default     = ""
}

variable "flavor" {
  description = "Name of the flavor of the nodes that vote."
  type        = string
}

variable "worker_flavor" {
  description = "Name of the flavor of the other nodes; the same if it is null."
  type        = string
  default     = null
}

variable "network" {
  description = "Name of the network of the nodes. From it they reach the database and the gateways of the meters."
  type        = string
}

variable "key_pair" {
  description = "Name of the key pair for logging in to the servers by SSH."
  type        = string
}

variable "voters" {
  description = "Nodes that vote, each on another host. Of 3 one may fail, of 5 two."
  type        = number
  default     = 3

  validation {
    condition     = contains([3, 5], var.voters)
    error_message = "A cluster has 3 or 5 nodes that vote."
  }
}

variable "workers" {
  description = "More nodes, which only read meters."
  type        = number
  default     = 0
}

variable "database" {
  description = "mysql://USER:PASSWORD@HOST:PORT/DATABASE. Without it readings wait on the nodes."
  type        = string
  default     = ""
  sensitive   = true

  validation {
    condition     = !can(regex("['\"\\\\\\n]", var.database))
    error_message = "In the password, write %27, %22 and %5C for quotes and a backslash."
  }
}

variable "join_token" {
  description = "For servers that are added later, from `hearth token create --for node --uses N`. Empty at first."
  type        = string
  default     = ""
  sensitive   = true

  validation {
    condition     = can(regex("^(hearth-join_[A-Za-z0-9_-]+)?$", var.join_token))
    error_message = "Give only the token, which begins with hearth-join_."
  }
}

variable "consoles_from" {
  description = "Network from which people and programs reach the nodes, on ports 7400 and 22, such as 10.20.0.0/16."
  type        = string

  validation {
    condition     = can(cidrnetmask(var.consoles_from)) && can(regex("/([89]|[12][0-9]|3[0-2])$", var.consoles_from))
    error_message = "Name your own IPv4 network, with a prefix of at least 8 bits."
  }
}
