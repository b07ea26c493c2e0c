//! Generates the gRPC modules from `protocol/proto`, without an external compiler.
#![allow(clippy::disallowed_methods, reason = "a build script works on files")]

mod filled;
mod json;
mod names;
mod openapi;
mod schemas;
mod services;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    println!("cargo::rerun-if-changed=../proto");
    let out = std::path::PathBuf::from(std::env::var("OUT_DIR")?);
    let compiler = compile(false)?;
    let commented = compile(true)?.descriptor_pool();
    std::fs::write(out.join("openapi.json"), openapi::description(&commented)?.to_string())?;
    std::fs::write(out.join("json_calls.rs"), json::calls(&commented))?;
    std::fs::write(out.join("filled.rs"), filled::implementations(&commented))?;
    std::fs::write(out.join("descriptors.bin"), compiler.encode_file_descriptor_set())?;
    std::fs::write(out.join("callers.rs"), callers(&compiler.descriptor_pool())?)?;
    let declarations: names::Declarations = toml::from_str(&std::fs::read_to_string("../proto/names.toml")?)?;
    std::fs::write(out.join("names.rs"), declarations.generate(&calls_within_areas(&compiler.descriptor_pool())?)?)?;
    let mut files = compiler.file_descriptor_set();
    files.file.retain(|file| file.package().starts_with("hearth."));
    let mut config = prost_build::Config::new();
    config
        .service_generator(Box::new(services::Services))
        .bytes([".hearth.peer.v1.NumberedRecord.record"])
        .include_file("hearth.rs");
    json::derive(&mut config);
    config.compile_fds(files)?;
    Ok(())
}

fn compile(with_comments: bool) -> Result<protox::Compiler, protox::Error> {
    let files = ["admin", "billing", "delivery", "heat", "homes", "needs", "profiles", "radio", "settings", "peer"]
        .map(|name| format!("../proto/{name}.proto"));
    let mut compiler = protox::Compiler::new(["../proto"])?;
    compiler.include_imports(true).include_source_info(with_comments).open_files(files)?;
    Ok(compiler)
}

/// The elements of a table in Rust: the path of each call, and who may make it.
fn callers(pool: &protox::prost_reflect::DescriptorPool) -> Result<String, Box<dyn std::error::Error>> {
    let option = pool.get_extension_by_name("hearth.rules.caller").ok_or("rules.proto has no option `caller`")?;
    let mut roles = Vec::new();
    for role in ["clerk", "readings", "metrics"] {
        let option = pool.get_extension_by_name(&format!("hearth.rules.{role}"));
        roles.push((role, option.ok_or_else(|| format!("rules.proto has no option `{role}`"))?));
    }
    let mut calls = Vec::new();
    for method in pool.services().flat_map(|service| service.methods().collect::<Vec<_>>()) {
        let (service, name) = (method.parent_service().full_name().to_owned(), method.name().to_owned());
        let options = method.options();
        let value = options.get_extension(&option).as_enum_number().unwrap_or_default();
        if value == 0 {
            return Err(format!("{service}.{name} does not say who may call it: write option (rules.caller)").into());
        }
        let named = roles.iter().filter(|(_, option)| options.get_extension(option).as_bool() == Some(true));
        let named: Vec<_> = named.map(|(role, _)| role).collect();
        calls.push(format!("(\"/{service}/{name}\", {value}, &{named:?}),"));
    }
    calls.sort();
    Ok(format!("[{}]", calls.join("\n")))
}

/// The calls that a user with an area may make. An administrator has none.
fn calls_within_areas(
    pool: &protox::prost_reflect::DescriptorPool,
) -> Result<Vec<protox::prost_reflect::MethodDescriptor>, Box<dyn std::error::Error>> {
    let option = pool.get_extension_by_name("hearth.rules.caller").ok_or("rules.proto has no option `caller`")?;
    let callers = pool.get_enum_by_name("hearth.rules.Caller").ok_or("rules.proto has no enum `Caller`")?;
    let is_within_areas = |method: &protox::prost_reflect::MethodDescriptor| {
        let caller =
            method.options().get_extension(&option).as_enum_number().and_then(|number| callers.get_value(number));
        caller.is_some_and(|caller| !["ANYONE", "ADMIN", "NODE"].contains(&caller.name()))
    };
    Ok(pool.services().flat_map(|service| Vec::from_iter(service.methods())).filter(is_within_areas).collect())
}
