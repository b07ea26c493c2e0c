//! One cloud of `clouds.yaml`, put together as openstacksdk does. Each source overrides those before it:
//!
//! ```text
//!   its profile in clouds-public.yaml --> clouds.yaml --> secure.yaml --> the values of its region
//! ```
//!
//! The other two files lie beside `clouds.yaml`. No error shows a value: it could be a secret.

use std::collections::BTreeMap;
use std::fmt;
use std::path::{Path, PathBuf};

use serde::de::value::MapAccessDeserializer;
use serde::de::{IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value, json};

/// Options that belong under `auth`, and may stand beside it.
const AUTH_OPTIONS: &str = "auth_url username user_id password project_id project_name user_domain_id user_domain_name \
    project_domain_id project_domain_name domain_id domain_name default_domain default_domain_id default_domain_name \
    application_credential_id application_credential_name application_credential_secret";
const CLOUD_OPTIONS: &str = "auth_type profile cacert cert verify insecure";
/// These may have a service as a prefix, as in `compute_interface`.
const SERVICE_OPTIONS: [&str; 3] = ["interface", "region_name", "endpoint_override"];
/// Older names and today's. The first two may have a prefix.
const RENAMED: [(&str, &str); 7] = [
    ("endpoint_type", "interface"),
    ("_endpoint", "_endpoint_override"),
    ("tenant_id", "project_id"),
    ("tenant_name", "project_name"),
    ("user_name", "username"),
    ("auth_plugin", "auth_type"),
    ("cloud", "profile"),
];

/// The options of one cloud in one region. It has no debug form, because of the secrets.
#[derive(Default)]
pub struct CloudOptions {
    values: BTreeMap<String, String>,
    regions: Vec<Region>,
}

#[derive(Default, Deserialize)]
struct File {
    #[serde(default, alias = "public-clouds")]
    clouds: BTreeMap<String, Option<CloudOptions>>,
}

impl CloudOptions {
    /// The cloud `name` of the file; the only one if the name is empty. The error follows the name of the file.
    pub fn read(path: &Path, name: &str) -> Result<Self, String> {
        let mut clouds = File::read(path)?.clouds;
        let known = clouds.keys().cloned().collect::<Vec<_>>().join(", ");
        let (name, own) = match (name, clouds.len()) {
            (_, 0) => return Err("has no clouds: they stand under `clouds:`, as OpenStack writes it".to_owned()),
            ("", 2..) => return Err(format!("has the clouds {known}: set cloud.name to one of them")),
            ("", _) => clouds.pop_first(),
            (name, _) => clouds.remove_entry(name),
        }
        .ok_or_else(|| format!("has no cloud {name:?}, but {known}: correct cloud.name"))?;
        let own = own.unwrap_or_default().with(beside(path, "secure", &name)?);
        let profile = own.get("profile").map(|profile| beside(path, "clouds-public", profile)).transpose()?;
        let mut options = profile.unwrap_or_default().with(own).in_region();
        if let Some(cacert) = options.values.get_mut("cacert").filter(|cacert| !cacert.is_empty()) {
            *cacert = locate(cacert, path).display().to_string();
        }
        Ok(options)
    }

    pub fn get(&self, option: &str) -> Option<&str> {
        self.values.get(option).map(String::as_str).filter(|value| !value.is_empty())
    }

    pub(super) fn set(&mut self, option: &str, value: String) {
        self.values.insert(option.to_owned(), value);
    }

    pub(super) fn remove(&mut self, option: &str) -> Option<String> {
        self.values.remove(option).filter(|value| !value.is_empty())
    }

    /// A `clouds.yaml` that has only this cloud, and needs no `secure.yaml` or profile.
    pub(super) fn to_yaml(&self, name: &str) -> Result<String, String> {
        let all = self.values.iter().map(|(option, value)| (option.clone(), Value::from(value.as_str())));
        let (auth, mut cloud): (Map<_, _>, Map<_, _>) = all.partition(|(option, _)| is_among(option, AUTH_OPTIONS));
        cloud.remove("profile");
        cloud.insert("auth".to_owned(), auth.into());
        let name = if name.is_empty() { "openstack" } else { name };
        serde_saphyr::to_string(&json!({ "clouds": { name: cloud } })).map_err(|_| "cannot be written".to_owned())
    }

    fn with(mut self, other: Self) -> Self {
        self.values.extend(other.values);
        Self { regions: if other.regions.is_empty() { self.regions } else { other.regions }, ..self }
    }

    /// That of `region_name`, or else the first of `regions`.
    fn in_region(mut self) -> Self {
        let mut regions = std::mem::take(&mut self.regions).into_iter();
        let named = self.get("region_name").and_then(|names| names.split(',').next()).map(str::to_owned);
        let listed = regions.find(|region| named.as_ref().is_none_or(|named| region.name == *named));
        let Region { name, values } = listed.unwrap_or(Region { name: named.unwrap_or_default(), values: None });
        let mut options = self.with(values.unwrap_or_default());
        if !name.is_empty() {
            let urls =
                options.values.iter_mut().filter(|(option, _)| *option == "auth_url" || option.ends_with("_override"));
            urls.for_each(|(_, url)| *url = url.replace("{region_name}", &name));
            options.set("region_name", name);
        }
        options
    }
}

impl File {
    fn read(path: &Path) -> Result<Self, String> {
        let text = crate::encoding::read_file(path).map_err(|error| error.to_string())?;
        // A region may be called `NO`.
        let options = serde_saphyr::options! { strict_booleans: true };
        let file = serde_saphyr::from_str_with_options::<Option<Self>>(text.trim_start_matches('\u{feff}'), options);
        file.map(Option::unwrap_or_default).map_err(|error| {
            let line = error.location().map(|place| format!(" (line {})", place.line())).unwrap_or_default();
            format!("is no list of clouds as OpenStack writes it{line}")
        })
    }
}

/// What the file `stem` in the folder of `clouds_file` says of `cloud`.
fn beside(clouds_file: &Path, stem: &str, cloud: &str) -> Result<CloudOptions, String> {
    let paths = ["yaml", "yml", "json"].map(|extension| clouds_file.with_file_name(stem).with_extension(extension));
    let Some(path) = paths.iter().find(|path| path.exists()) else { return Ok(CloudOptions::default()) };
    let mut file = File::read(path).map_err(|what| format!("{}: {what}", path.display()))?;
    Ok(file.clouds.remove(cloud).flatten().unwrap_or_default())
}

/// A service has no meaningful working directory, so a relative path begins at `clouds_file` if there is such a file.
fn locate(path: &str, clouds_file: &Path) -> PathBuf {
    let at_home = path.strip_prefix("~/").zip(std::env::home_dir()).map(|(rest, home)| home.join(rest));
    let beside = clouds_file.parent().map(|folder| folder.join(path)).filter(|path| path.exists());
    at_home.or(beside).unwrap_or_else(|| path.into())
}

fn is_among(option: &str, options: &str) -> bool {
    options.split(' ').any(|known| known == option)
}

/// Today's name of an option that hearth uses.
fn known_option(key: &str) -> Option<String> {
    let key = key.replace('-', "_");
    let renamed = RENAMED.iter().find_map(|(old, new)| Some(format!("{}{new}", key.strip_suffix(old)?)));
    Some(renamed.unwrap_or(key)).filter(|option| {
        is_among(option, AUTH_OPTIONS)
            || is_among(option, CLOUD_OPTIONS)
            || SERVICE_OPTIONS.iter().any(|suffix| option.ends_with(suffix))
    })
}

/// Reads values as they are written, so that a password of digits keeps its zeros, and skips what hearth does not use.
impl<'de> Deserialize<'de> for CloudOptions {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self::default())
    }
}

impl<'de> Visitor<'de> for CloudOptions {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the options of a cloud")
    }

    fn visit_map<M: MapAccess<'de>>(mut self, mut map: M) -> Result<Self, M::Error> {
        let mut auth = None;
        while let Some(key) = map.next_key::<String>()? {
            match known_option(&key) {
                _ if key == "auth" => auth = map.next_value()?,
                _ if key == "regions" => self.regions = map.next_value::<Option<_>>()?.unwrap_or_default(),
                Some(option) if option == "region_name" => {
                    self.values.extend(map.next_value::<Option<Region>>()?.map(|region| (option, region.name)));
                }
                Some(option) => self.values.extend(map.next_value::<Option<String>>()?.map(|value| (option, value))),
                None => drop(map.next_value::<IgnoredAny>()?),
            }
        }
        Ok(self.with(auth.unwrap_or_default()))
    }
}

/// Written as a name, as a name with values, or as a list of which the first counts.
#[derive(Default)]
struct Region {
    name: String,
    values: Option<CloudOptions>,
}

impl<'de> Deserialize<'de> for Region {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Self::default())
    }
}

impl<'de> Visitor<'de> for Region {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a region")
    }

    fn visit_str<E>(self, name: &str) -> Result<Self, E> {
        Ok(Self { name: name.to_owned(), ..self })
    }

    fn visit_u64<E>(self, name: u64) -> Result<Self, E> {
        Ok(Self { name: name.to_string(), ..self })
    }

    fn visit_seq<S: SeqAccess<'de>>(self, mut names: S) -> Result<Self, S::Error> {
        let first = names.next_element()?;
        while names.next_element::<IgnoredAny>()?.is_some() {}
        Ok(first.unwrap_or(self))
    }

    fn visit_map<M: MapAccess<'de>>(self, map: M) -> Result<Self, M::Error> {
        #[derive(Deserialize)]
        struct Described {
            name: String,
            values: Option<CloudOptions>,
        }
        Described::deserialize(MapAccessDeserializer::new(map)).map(|Described { name, values }| Self { name, values })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn read(files: &[(&str, &str)], name: &str) -> Result<String, String> {
        let dir = tempfile::tempdir().expect("a folder");
        files.iter().for_each(|(file, text)| std::fs::write(dir.path().join(file), text).expect("written"));
        let options = CloudOptions::read(&dir.path().join("clouds.yaml"), name)?;
        let all = options.values.iter().map(|(option, value)| format!("{option}={value}"));
        Ok(all.collect::<Vec<_>>().join(" ").replace(&dir.path().display().to_string(), "DIR"))
    }

    #[test]
    fn a_cloud_is_put_together_from_its_profile_its_secrets_and_its_region() {
        let clouds = "clouds:\n  a:\n    profile: company\n    auth: {username: li, password: old}\n    cacert: ca.pem\n    \
                      regions:\n    - name: north\n      values: {interface: internal, networks: [{name: n}]}\n    - south\n";
        let public =
            "public-clouds: {company: {auth: {auth_url: 'https://{region_name}/v3', username: x}, interface: admin}}";
        let secure = "clouds: {a: {auth: {password: '{region_name}'}}, b: {auth: {username: wang}}}";
        let files = [("clouds.yaml", clouds), ("clouds-public.yaml", public), ("secure.yml", secure), ("ca.pem", "")];
        assert_eq!(
            read(&files, "").as_deref(),
            Ok(
                "auth_url=https://north/v3 cacert=DIR/ca.pem interface=internal password={region_name} profile=company \
                region_name=north username=li"
            )
        );
    }

    #[test]
    fn every_usual_spelling_gives_the_same_options() {
        let others =
            "  public: {profile: vexxhost}\n  empty:\n  other: {region_name: [x, y], auth: {auth_methods: [a]}}\n";
        for cloud in [
            "{auth: {password: '0071', project_id: '1e3'}, region_name: north, interface: internal}",
            "{auth: {password: 0071, tenant_id: 1e3}, region-name: 'north,south', endpoint_type: internal}",
            "{password: 0071, project-id: 1e3, auth: null, region_name: [north, south], interface: internal}",
            "{password: x, auth: {password: 0071, project_id: 1e3}, regions: [north, south], interface: internal}",
            "{<<: *base, regions: [south, {name: north, values: {interface: internal}}], region_name: north}",
        ] {
            let base = "\u{feff}cache: {expiration_time: 1}\nbase: &base {auth: {password: 0071, project_id: 1e3}}";
            let text = format!("{base}\nclouds:\n  a: {cloud}\n{others}").replace('\n', "\r\n");
            let expected = "interface=internal password=0071 project_id=1e3 region_name=north";
            assert_eq!(read(&[("clouds.yaml", &text)], "a").as_deref(), Ok(expected), "{cloud}");
        }
    }

    #[test]
    fn what_is_wrong_with_a_file_is_said_without_its_secrets() {
        let wrong = |text: &str, name: &str| read(&[("clouds.yaml", text)], name).expect_err("refused");
        assert!(wrong("clouds: {a: {}, b: {}}", "").contains("has the clouds a, b: set cloud.name"));
        assert!(wrong("clouds: {a: {}, b: {}}", "c").contains("has no cloud \"c\", but a, b"));
        for text in ["password: s3cret", "clouds: {a: {auth: s3cret}}", "clouds: [s3cret", ""] {
            let error = wrong(text, "a");
            assert!(!error.contains("s3cret") && error.contains("as OpenStack writes it"), "{error}");
        }
        let files = [("clouds.yaml", "clouds: {a: {}}"), ("secure.yaml", "clouds:\n  a: s3cret")];
        let error = read(&files, "").expect_err("refused");
        assert!(error.contains("secure.yaml: is no list of clouds") && error.ends_with("(line 2)"), "{error}");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn any_password_survives_the_copy_for_a_new_node(password in "null|~|no|[0-9e.x]{1,8}|[ -~\n热]{1,120}") {
            let mut options = CloudOptions::default();
            options.set("password", password.clone());
            let copy = options.to_yaml("").expect("written");
            prop_assert_eq!(read(&[("clouds.yaml", &copy)], ""), Ok(format!("password={password}")));
        }
    }
}
