//! Where the services of a cloud are: by the options of `clouds.yaml`, or else by the catalog that comes with a token.

use std::collections::BTreeSet;

use base::config::CloudOptions;

use super::CloudError;
use super::messages::TokenDetails;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Service {
    Identity,
    Compute,
    Network,
    Image,
    Volume,
}

impl Service {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Identity => "identity",
            Self::Compute => "compute",
            Self::Network => "network",
            Self::Image => "image",
            Self::Volume => "block-storage",
        }
    }

    /// Its types in the catalog, the preferred one first.
    fn types(self) -> impl Iterator<Item = &'static str> {
        let aliases = ["volumev3", "volumev2", "volume", "block-store"].into_iter();
        std::iter::once(self.name()).chain(aliases.filter(move |_| self == Self::Volume))
    }

    /// The first part of each path, unless the address has it already.
    const fn version(self) -> &'static str {
        match self {
            Self::Identity | Self::Compute | Self::Volume => "",
            Self::Network => "/v2.0",
            Self::Image => "/v2",
        }
    }
}

pub(super) fn address(service: Service, options: &CloudOptions, token: &TokenDetails) -> Result<String, CloudError> {
    let address = match own_option(service, options, "endpoint_override") {
        Some(url) => overridden(service, url, token),
        None => listed(service, options, token)?.trim_end_matches('/').to_owned(),
    };
    let version = if address.ends_with(service.version()) { "" } else { service.version() };
    Ok(address + version)
}

/// Such as `compute_interface`.
fn own_option<'o>(service: Service, options: &'o CloudOptions, option: &str) -> Option<&'o str> {
    service.types().find_map(|kind| options.get(&format!("{}_{option}", kind.replace('-', "_"))))
}

fn overridden(service: Service, url: &str, token: &TokenDetails) -> String {
    let project = token.project.as_ref().map_or("", |project| &project.id);
    let url = url.trim_end_matches('/').replace("%(project_id)s", project);
    let has_version = url.split('/').any(|part| ["v2", "v2.1", "v3"].contains(&part));
    match service {
        Service::Compute if !has_version => url + "/v2.1",
        Service::Volume if !has_version => format!("{url}/v3/{project}"),
        _ => url,
    }
}

fn listed<'t>(service: Service, options: &CloudOptions, token: &'t TokenDetails) -> Result<&'t str, CloudError> {
    let option = |option| own_option(service, options, option).or(options.get(option));
    let (interface, region) = (option("interface").unwrap_or("public").trim_end_matches("URL"), option("region_name"));
    let entries = service.types().flat_map(|kind| token.catalog.iter().filter(move |entry| entry.service == kind));
    let all: Vec<_> = entries.flat_map(|entry| &entry.endpoints).collect();
    let fitting = all.iter().filter(|endpoint| endpoint.interface == interface);
    let fitting: Vec<_> =
        fitting.filter(|endpoint| region.is_none() || endpoint.region_id.as_deref() == region).collect();
    let regions: BTreeSet<&str> = fitting.iter().filter_map(|endpoint| endpoint.region_id.as_deref()).collect();
    let name = service.name();
    let wrong = match fitting.first() {
        // The catalog has no fixed order, and all nodes have to choose the same.
        Some(_) if regions.len() > 1 => format!(
            "the cloud has a {name} service in the regions {}: set region_name in cloud.clouds_file",
            Vec::from_iter(regions).join(", ")
        ),
        Some(endpoint) => return Ok(&endpoint.url),
        None if all.is_empty() => format!("the cloud has no {name} service"),
        None => {
            let place = |interface: &str, region: Option<&str>| {
                region.map_or_else(|| interface.to_owned(), |region| format!("{interface} in {region}"))
            };
            let there = all.iter().map(|endpoint| place(&endpoint.interface, endpoint.region_id.as_deref()));
            format!(
                "the cloud's {name} service is not {}, but {}: correct interface or region_name in cloud.clouds_file",
                place(interface, region),
                Vec::from_iter(there.collect::<BTreeSet<_>>()).join(", ")
            )
        }
    };
    Err(CloudError::Settings(wrong))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn found(service: Service, cloud: &str) -> String {
        let entry = |kind: &str| {
            let places = [("public", "south"), ("public", "north"), ("internal", "north")];
            let endpoints = places.map(|(interface, region)| {
                json!({ "interface": interface, "region_id": region, "url": format!("https://{interface}.{region}/{kind}/") })
            });
            json!({ "type": kind, "endpoints": endpoints })
        };
        let token = json!({ "project": { "id": "7f" }, "catalog": (["compute", "network", "volumev2", "volumev3"].map(entry)) });
        let dir = tempfile::tempdir().expect("a folder");
        let file = dir.path().join("clouds.yaml");
        std::fs::write(&file, format!("clouds: {{a: {{{cloud}}}}}")).expect("written");
        let options = CloudOptions::read(&file, "").expect("a cloud");
        address(service, &options, &serde_json::from_value(token).expect("a token"))
            .unwrap_or_else(|error| error.to_string())
    }

    #[test]
    fn the_interface_the_region_and_an_override_choose_the_address() {
        for (service, cloud, expected) in [
            (Service::Compute, "regions: [north, south]", "https://public.north/compute"),
            (Service::Compute, "interface: internal", "https://internal.north/compute"),
            (
                Service::Network,
                "region_name: north, network_endpoint_type: internalURL",
                "https://internal.north/network/v2.0",
            ),
            (Service::Compute, "region_name: north, network_interface: internal", "https://public.north/compute"),
            (Service::Volume, "region_name: north, volume_region_name: south", "https://public.south/volumev3"),
            (Service::Compute, "compute_endpoint_override: 'https://v2x:8774/'", "https://v2x:8774/v2.1"),
            (Service::Compute, "compute_endpoint: 'https://c/v2.1/%(project_id)s'", "https://c/v2.1/7f"),
            (Service::Image, "image_endpoint_override: 'https://i'", "https://i/v2"),
        ] {
            assert_eq!(found(service, cloud), expected, "{cloud}");
        }
    }

    #[test]
    fn a_region_is_not_guessed_and_what_the_catalog_has_is_named() {
        assert!(found(Service::Compute, "").contains("in the regions north, south: set region_name"));
        let text = found(Service::Compute, "interface: internal, region_name: south");
        assert!(
            text.contains("is not internal in south, but internal in north, public in north, public in south"),
            "{text}"
        );
        assert_eq!(found(Service::Image, ""), "the cloud has no image service");
    }
}
