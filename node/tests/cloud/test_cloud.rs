//! A cloud whose answers are those of a real OpenStack (`answers.json`, release 2025.1), and whose servers are processes here: each runs
//! its user data in a folder of its own. Its lists of servers and ports have one item on each page.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard};

use axum::Json;
use axum::extract::{Path as InPath, State};
use axum::http::{HeaderValue, StatusCode, Uri};
use axum::middleware::map_response_with_state;
use axum::response::{IntoResponse, Response};
use axum::routing::{delete, get, post};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use crate::harness::{eventually, free_port};

type Shared = Arc<Mutex<Inner>>;

/// Gone when it is dropped, with its servers.
pub struct TestCloud {
    /// `clouds.yaml`, with a credential that it knows.
    pub file: PathBuf,
    inner: Shared,
}

struct Inner {
    dir: PathBuf,
    answers: Value,
    servers: BTreeMap<String, Server>,
    ports: BTreeMap<String, Value>,
    groups: BTreeMap<String, Value>,
    made: usize,
    servers_max: usize,
    faults: Faults,
    /// How often the list of servers was begun.
    looks: usize,
    refused: usize,
    last_request: Value,
}

#[derive(Default)]
pub struct Faults {
    /// As behind Nova's `LegacyV2CompatibleWrapper`: no microversion, no tags, and no filter by them.
    pub is_legacy: bool,
    pub ignores_filters: bool,
    /// As Nova below microversion 2.69: the list is 200 without the cell's servers, and each of them is 500.
    pub is_cell_down: bool,
    /// Nova answers 500 to the removal of a tag.
    pub keeps_tags: bool,
    /// The flavor has a disk of 0 GiB, with which Nova's default policy allows only servers that boot from a volume.
    pub is_diskless: bool,
}

struct Server {
    shown: Value,
    process: Child,
}

impl TestCloud {
    pub async fn start(dir: &Path) -> Self {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = format!("http://{}", listener.local_addr().expect("it is bound"));
        let dir = dir.join("cloud");
        std::fs::create_dir_all(&dir).expect("made");
        let file = dir.join("clouds.yaml");
        let credential = "application_credential_id: known, application_credential_secret: s3cret";
        let text = format!("clouds: {{test: {{auth: {{auth_url: '{address}/identity/v3', {credential}}}}}}}\n");
        std::fs::write(&file, text).expect("written");
        let answers = include_str!("answers.json").replace("CLOUD", &address);
        let inner = Arc::new(Mutex::new(Inner {
            dir,
            answers: serde_json::from_str(&answers).expect("JSON"),
            servers: BTreeMap::new(),
            ports: BTreeMap::new(),
            groups: BTreeMap::new(),
            made: 0,
            servers_max: 10,
            faults: Faults::default(),
            looks: 0,
            refused: 0,
            last_request: Value::Null,
        }));
        let routes =
            routes().layer(map_response_with_state(Arc::clone(&inner), add_version)).with_state(Arc::clone(&inner));
        tokio::spawn(async move { axum::serve(listener, routes).await });
        Self { file, inner }
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.inner.lock().expect("no answer panics")
    }

    /// The quota of the project.
    pub fn set_servers_max(&self, count: usize) {
        self.lock().servers_max = count;
    }

    pub fn set(&self, change: impl FnOnce(&mut Faults)) {
        change(&mut self.lock().faults);
    }

    /// Waits until the leader has acted on what the cloud has now, several times.
    pub async fn looks(&self) {
        let enough = self.lock().looks + 5;
        eventually("the leader looks at the cloud", async || (self.lock().looks >= enough).then_some(())).await;
    }

    /// How many servers the quota has refused, and how many tags were not removed.
    pub fn refused(&self) -> usize {
        self.lock().refused
    }

    /// An old server and an unused port of somebody else in the project.
    pub fn add_foreign(&self) {
        let (mut cloud, old) = (self.lock(), "2020-01-01T00:00:00Z");
        let (id, shown) = cloud.make("server", &json!({ "name": "billing", "tags": [], "created": old }));
        let process = Command::new("cat").stdin(Stdio::piped()).spawn().expect("cat starts");
        cloud.servers.insert(id, Server { shown, process });
        let (id, port) = cloud.make("port", &json!({ "description": "", "device_id": "", "created_at": old }));
        cloud.ports.insert(id, port);
    }

    /// What was asked for with the last server.
    pub fn last_request(&self) -> Value {
        self.lock().last_request.clone()
    }

    /// Changes a field of a server, and returns what it was.
    pub fn edit(&self, id: &str, field: &str, value: Value) -> Value {
        std::mem::replace(&mut self.lock().servers.get_mut(id).expect("the server is there").shown[field], value)
    }

    /// The server stays active, but its node answers no more.
    pub fn freeze(&self, id: &str) {
        self.lock().servers[id].signal("-STOP");
    }

    pub fn delete(&self, id: &str) {
        assert!(self.lock().delete_server(id));
    }

    pub fn server_ids(&self) -> Vec<String> {
        self.lock().servers.keys().cloned().collect()
    }

    /// How many servers, ports and groups of servers it has.
    pub fn counts(&self) -> [usize; 3] {
        let inner = self.lock();
        [inner.servers.len(), inner.ports.len(), inner.groups.len()]
    }
}

impl Drop for TestCloud {
    fn drop(&mut self) {
        self.lock().servers.values_mut().for_each(Server::end);
    }
}

impl Server {
    fn end(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }

    fn signal(&self, signal: &str) {
        assert!(
            Command::new("kill").args([signal, &self.process.id().to_string()]).status().expect("kill runs").success()
        );
    }

    /// As the cloud shows it now.
    fn show(&mut self) -> Value {
        if self.process.try_wait().expect("it can be asked").is_some() {
            self.shown["status"] = "SHUTOFF".into();
            self.shown["OS-EXT-STS:task_state"] = Value::Null;
        }
        self.shown.clone()
    }
}

fn routes() -> axum::Router<Shared> {
    axum::Router::new()
        .route("/identity/v3/auth/tokens", post(login))
        .route("/compute/v2.1/limits", get(limits))
        .route("/compute/v2.1/flavors", get(|cloud: State<Shared>| recorded(cloud, "flavors")))
        .route("/compute/v2.1/flavors/{id}", get(show_flavor))
        .route("/volume/v3/limits", get(volume_limits))
        .route(
            "/image/v2/images/{id}",
            get(async |cloud: State<Shared>| Json(lock(&cloud).answers["images"]["images"][0].clone())),
        )
        .route("/compute/v2.1/os-availability-zone", get(|cloud: State<Shared>| recorded(cloud, "zones")))
        .route("/compute/v2.1/os-server-groups", get(list_groups).post(make_group))
        .route("/compute/v2.1/os-server-groups/{id}", delete(delete_group))
        .route("/compute/v2.1/servers", post(make_server))
        .route("/compute/v2.1/servers/detail", get(list_servers))
        .route("/compute/v2.1/servers/{id}", get(show_server).delete(delete_server))
        .route("/compute/v2.1/servers/{id}/tags/{tag}", delete(delete_tag))
        .route("/compute/v2.1/servers/{id}/action", post(act))
        .route("/image/v2/images", get(|cloud: State<Shared>| recorded(cloud, "images")))
        .route("/network/v2.0/networks", get(|cloud: State<Shared>| recorded(cloud, "networks")))
        .route("/network/v2.0/ports", get(list_ports).post(make_port))
        .route("/network/v2.0/ports/{id}", get(show_port).delete(delete_port))
}

fn lock(cloud: &Shared) -> MutexGuard<'_, Inner> {
    cloud.lock().expect("no answer panics")
}

async fn add_version(State(cloud): State<Shared>, uri: Uri, mut answer: Response) -> Response {
    if uri.path().starts_with("/compute") && !lock(&cloud).faults.is_legacy {
        answer.headers_mut().insert("openstack-api-version", HeaderValue::from_static("compute 2.52"));
    }
    answer
}

fn parameter(uri: &Uri, name: &str) -> Option<String> {
    url::form_urlencoded::parse(uri.query()?.as_bytes()).find(|(key, _)| key == name).map(|(_, value)| value.into())
}

/// The item after the request's marker. As in Nova, a full page links to the next one even if that is empty.
fn page(uri: &Uri, list: &str, mut all: impl Iterator<Item = Value>) -> Json<Value> {
    let marker = parameter(uri, "marker");
    let Some(item) = all.find(|item| item["id"].as_str() > marker.as_deref()) else { return Json(json!({ list: [] })) };
    let uri = uri.to_string();
    let next =
        format!("{}&marker={}", uri.split("&marker=").next().expect("a path"), item["id"].as_str().expect("an id"));
    Json(json!({ list: [item], format!("{list}_links"): [{ "rel": "next", "href": next }] }))
}

async fn recorded(State(cloud): State<Shared>, answer: &'static str) -> Json<Value> {
    Json(lock(&cloud).answers[answer].clone())
}

async fn login(State(cloud): State<Shared>, Json(request): Json<Value>) -> Response {
    let cloud = lock(&cloud);
    let credential = &request["auth"]["identity"]["application_credential"];
    if (&credential["id"], &credential["secret"]) != (&json!("known"), &json!("s3cret")) {
        return (StatusCode::NOT_FOUND, Json(cloud.answers["login_refused"].clone())).into_response();
    }
    let mut answer = cloud.answers["login"].clone();
    // The recorded cloud has no Cinder.
    let catalog = answer["token"]["catalog"].as_array_mut().expect("a catalog");
    let network = catalog.iter().find(|entry| entry["type"] == "network").expect("Neutron").to_string();
    let volume = network.replace("/network", "/volume/v3").replace("network", "volumev3");
    catalog.push(serde_json::from_str(&volume).expect("JSON"));
    (StatusCode::CREATED, [("X-Subject-Token", "token")], Json(answer)).into_response()
}

/// Not recorded: as in Nova's `views/flavors.py`.
async fn show_flavor(State(cloud): State<Shared>, InPath(id): InPath<String>) -> Json<Value> {
    let disk = u32::from(!lock(&cloud).faults.is_diskless);
    Json(json!({ "flavor": { "id": id, "name": "lab", "vcpus": 1, "ram": 512, "disk": disk, "swap": "" } }))
}

/// Not recorded: as openstacksdk reads them.
async fn volume_limits() -> Json<Value> {
    let absolute = json!({ "maxTotalVolumes": 10, "totalVolumesUsed": 1, "maxTotalVolumeGigabytes": 100, "totalGigabytesUsed": 30 });
    Json(json!({ "limits": { "rate": [], "absolute": absolute } }))
}

async fn limits(State(cloud): State<Shared>) -> Json<Value> {
    let cloud = lock(&cloud);
    let mut answer = cloud.answers["limits"].clone();
    answer["limits"]["absolute"]["maxTotalInstances"] = cloud.servers_max.into();
    answer["limits"]["absolute"]["totalInstancesUsed"] = cloud.servers.len().into();
    Json(answer)
}

impl Inner {
    fn delete_server(&mut self, id: &str) -> bool {
        self.ports.values_mut().filter(|port| port["device_id"] == id).for_each(|port| port["device_id"] = "".into());
        self.servers.remove(id).as_mut().map(Server::end).is_some()
    }

    /// A new thing like the recorded one, with an id of its own.
    fn make(&mut self, recorded: &str, fields: &Value) -> (String, Value) {
        self.made += 1;
        let id = format!("{recorded}-{}", self.made);
        let mut made = self.answers[recorded].clone();
        for (name, value) in fields.as_object().expect("fields") {
            made[name] = value.clone();
        }
        made["id"] = id.as_str().into();
        (id, made)
    }
}

async fn list_groups(State(cloud): State<Shared>) -> Json<Value> {
    Json(json!({ "server_groups": lock(&cloud).groups.values().collect::<Vec<_>>() }))
}

async fn make_group(State(cloud): State<Shared>, Json(request): Json<Value>) -> Json<Value> {
    let mut cloud = lock(&cloud);
    let (id, group) = cloud.make("server_group", &request["server_group"]);
    cloud.groups.insert(id, group.clone());
    Json(json!({ "server_group": group }))
}

async fn delete_group(State(cloud): State<Shared>, InPath(id): InPath<String>) -> StatusCode {
    removed(lock(&cloud).groups.remove(&id).is_some())
}

async fn list_ports(State(cloud): State<Shared>, uri: Uri) -> Json<Value> {
    let (cloud, wanted) = (lock(&cloud), json!(parameter(&uri, "description")));
    let ports = cloud.ports.values().filter(|port| cloud.faults.ignores_filters || port["description"] == wanted);
    page(&uri, "ports", ports.cloned())
}

async fn show_port(State(cloud): State<Shared>, InPath(id): InPath<String>) -> Result<Json<Value>, StatusCode> {
    lock(&cloud).ports.get(&id).map(|port| Json(json!({ "port": port }))).ok_or(StatusCode::NOT_FOUND)
}

async fn make_port(State(cloud): State<Shared>, Json(request): Json<Value>) -> (StatusCode, Json<Value>) {
    let mut cloud = lock(&cloud);
    let (id, mut port) = cloud.make("port", &request["port"]);
    port["device_id"] = "".into();
    port["created_at"] = now().into();
    cloud.ports.insert(id, port.clone());
    (StatusCode::CREATED, Json(json!({ "port": port })))
}

async fn delete_port(State(cloud): State<Shared>, InPath(id): InPath<String>) -> StatusCode {
    removed(lock(&cloud).ports.remove(&id).is_some())
}

async fn list_servers(State(cloud): State<Shared>, uri: Uri) -> Json<Value> {
    let Inner { servers, faults, looks, .. } = &mut *lock(&cloud);
    *looks += usize::from(parameter(&uri, "marker").is_none());
    let wanted = json!(parameter(&uri, "tags"));
    let listed = servers.values_mut().filter(|_| !faults.is_cell_down).map(Server::show).filter_map(|mut server| {
        let has_tag = server["tags"].as_array()?.contains(&wanted);
        if faults.is_legacy {
            server.as_object_mut()?.remove("tags");
        }
        (has_tag || faults.is_legacy || faults.ignores_filters).then_some(server)
    });
    page(&uri, "servers", listed)
}

async fn show_server(State(cloud): State<Shared>, InPath(id): InPath<String>) -> Result<Json<Value>, StatusCode> {
    let mut cloud = lock(&cloud);
    if cloud.faults.is_cell_down {
        return Err(StatusCode::INTERNAL_SERVER_ERROR);
    }
    cloud.servers.get_mut(&id).map(|server| Json(json!({ "server": server.show() }))).ok_or(StatusCode::NOT_FOUND)
}

async fn delete_tag(State(cloud): State<Shared>, InPath((id, tag)): InPath<(String, String)>) -> StatusCode {
    let mut cloud = lock(&cloud);
    if cloud.faults.keeps_tags {
        cloud.refused += 1;
        return StatusCode::INTERNAL_SERVER_ERROR;
    }
    let tags = cloud.servers.get_mut(&id).and_then(|server| server.shown["tags"].as_array_mut());
    removed(tags.is_some_and(|tags| tags.extract_if(.., |own| *own == tag).count() > 0))
}

async fn make_server(State(cloud): State<Shared>, Json(request): Json<Value>) -> Response {
    let mut cloud = lock(&cloud);
    if cloud.servers.len() >= cloud.servers_max {
        cloud.refused += 1;
        return (StatusCode::FORBIDDEN, Json(cloud.answers["quota_exceeded"].clone())).into_response();
    }
    let wanted = &request["server"];
    cloud.last_request = wanted.clone();
    if cloud.faults.is_diskless && wanted["block_device_mapping_v2"][0]["destination_type"] != "volume" {
        let message = "Only volume-backed servers are allowed for flavors with zero disk.";
        return (StatusCode::FORBIDDEN, Json(json!({ "forbidden": { "code": 403, "message": message } })))
            .into_response();
    }
    let port = wanted["networks"][0]["port"].as_str().expect("a port").to_owned();
    let fields = json!({ "name": wanted["name"], "tags": wanted["tags"], "created": now(), "updated": now() });
    let (id, shown) = cloud.make("server", &fields);
    let script = BASE64_STANDARD.decode(wanted["user_data"].as_str().expect("user data")).expect("base64");
    let process = run_user_data(&cloud.dir.join(&id), &String::from_utf8(script).expect("text"));
    cloud.ports.get_mut(&port).expect("the port is there")["device_id"] = id.as_str().into();
    cloud.servers.insert(id.clone(), Server { shown, process });
    let mut made = cloud.answers["server_made"].clone();
    made["server"]["id"] = id.into();
    (StatusCode::ACCEPTED, Json(made)).into_response()
}

/// As cloud-init would, but in the folder `dir`, and on a port of its own.
fn run_user_data(dir: &Path, script: &str) -> Child {
    std::fs::create_dir_all(dir.join("etc")).expect("made");
    let (etc, data, port) = (dir.join("etc"), dir.join("data"), free_port());
    let own = format!("[node]\ndata_dir = \"{}/node\"\nlisten = \"127.0.0.1:{port}\"\n", data.display());
    std::fs::write(etc.join("hearth.toml"), own).expect("written");
    let script = script
        .replace("/etc/hearth", &etc.display().to_string())
        .replace("/var/lib/hearth", &data.display().to_string())
        .replace("/run/systemd/system", "/no/systemd");
    let program = Path::new(env!("CARGO_BIN_EXE_hearth")).parent().expect("its folder").display().to_string();
    let path = std::env::var("PATH").expect("a path");
    let log = std::fs::File::create(dir.join("console.log")).expect("a log can be made");
    let process = Command::new("bash")
        .args(["-c", &script])
        .env("PATH", format!("{program}:{path}"))
        .stdin(Stdio::null())
        .stdout(log.try_clone().expect("a second handle"))
        .stderr(log)
        .spawn();
    process.expect("bash starts")
}

async fn delete_server(State(cloud): State<Shared>, InPath(id): InPath<String>) -> StatusCode {
    removed(lock(&cloud).delete_server(&id))
}

async fn act(State(cloud): State<Shared>, InPath(id): InPath<String>, Json(request): Json<Value>) -> StatusCode {
    let mut cloud = lock(&cloud);
    let Some(server) = cloud.servers.get_mut(&id) else { return StatusCode::NOT_FOUND };
    assert!(request.get("os-stop").is_some(), "hearth asks for something else: {request}");
    server.shown["OS-EXT-STS:task_state"] = "powering-off".into();
    server.signal("-TERM");
    StatusCode::ACCEPTED
}

const fn removed(was_there: bool) -> StatusCode {
    if was_there { StatusCode::NO_CONTENT } else { StatusCode::NOT_FOUND }
}

fn now() -> String {
    jiff::Timestamp::now().strftime("%Y-%m-%dT%H:%M:%SZ").to_string()
}
