//! The OpenStack templates open no port to the world, and no change of a parameter takes a node's disk.

const HEAT: &str = include_str!("../../../packaging/openstack/heat/hearth.yaml");
const TOFU: &str = include_str!("../../../packaging/openstack/tofu/main.tf");
const TOFU_VARIABLES: &str = include_str!("../../../packaging/openstack/tofu/variables.tf");

/// They reach a server through its user data alone, whose changes are ignored, or not at all.
const CHANGEABLE: [&str; 5] = ["package", "voters", "workers", "join_token", "consoles_from"];

/// The name and the lines of each.
fn heat_parameters() -> Vec<(&'static str, Vec<&'static str>)> {
    let lines = HEAT.lines().skip_while(|line| *line != "parameters:").skip(1).take_while(|line| !line.is_empty());
    let mut parameters: Vec<(&str, Vec<&str>)> = Vec::new();
    for line in lines {
        match parameters.last_mut() {
            Some((_, own)) if line.starts_with("    ") => own.push(line.trim()),
            _ => parameters.push((line.trim_matches([' ', ':']), Vec::new())),
        }
    }
    parameters
}

#[test]
fn no_parameter_replaces_a_server() {
    let parameters = heat_parameters();
    assert!(parameters.iter().any(|(name, _)| *name == "image"));
    for (name, lines) in parameters {
        assert_eq!(lines.contains(&"immutable: true"), !CHANGEABLE.contains(&name), "{name}");
    }
    assert_eq!(
        HEAT.matches("type: OS::Nova::Server\n").count(),
        HEAT.matches("user_data_update_policy: IGNORE").count()
    );
    let servers = TOFU.matches("resource \"openstack_compute_instance_v2\"").count();
    assert_eq!(servers, TOFU.matches("ignore_changes = all").count());
}

#[test]
fn the_network_of_the_users_has_no_default() {
    let (_, heat) = heat_parameters().into_iter().find(|(name, _)| *name == "consoles_from").expect("the parameter");
    assert!(!heat.iter().any(|line| line.starts_with("default")));
    let tofu =
        TOFU_VARIABLES.split("variable ").find(|block| block.starts_with("\"consoles_from\"")).expect("the variable");
    assert!(!tofu.contains("default"));
    assert!([HEAT, TOFU, TOFU_VARIABLES].iter().all(|text| !text.contains("0.0.0.0") && !text.contains("::/0")));
}
