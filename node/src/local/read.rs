//! `hearth read`: scans or reads a line with no cluster and no database. A scan reads each meter as soon as it is found.

use cli::read::{Args, MeterResult, RegisterView, Request, Results};
use client::failure::Failure;
use client::output::Out;
use meter_protocols::MissReason;
use metering_model::meter::{Address, Dialect, Reading};
use plant_state::registry::LineSpec;
use polling::standalone::{LineDown, NotRead, ScanPlan, StandaloneLine};

pub async fn run(args: &Args, out: Out) -> Result<(), Failure> {
    let request = args.request()?;
    let spec = api::checked_line(request.line.clone()).map_err(Failure::Usage)?;
    if spec.endpoint.unit().is_some() {
        let remedy = "add it to a running node with `hearth line add`, then use `hearth scan`";
        return Err(Failure::Usage(format!("{} is a DTU, which cannot be called: {remedy}", spec.endpoint)));
    }
    if let Some((view, address)) = request.registers.zip(request.address) {
        let mut line = StandaloneLine::open(spec, request.catalogue).await.map_err(unusable)?;
        return view.show(&read_registers(&mut line, address, view).await?, out);
    }
    let plan = request.address.is_none().then(|| ScanPlan::new(&request.scan));
    let plan = plan.transpose().map_err(|error| Failure::Usage(error.text))?;
    let mut results = Results::new(spec.endpoint.to_string(), request.address, args.raw, out);
    let ended = tokio::select! {
        // First, so that the signal is caught from the start.
        biased;
        _ = tokio::signal::ctrl_c() => Err(Failure::Refused("ended by Ctrl-C".to_owned())),
        ended = scan_and_read(spec, &request, plan, &mut results) => ended,
    };
    results.finish(ended.err())
}

async fn scan_and_read(
    spec: LineSpec,
    request: &Request,
    plan: Option<ScanPlan>,
    results: &mut Results,
) -> Result<(), Failure> {
    let mut line = StandaloneLine::open(spec, request.catalogue.clone()).await.map_err(unusable)?;
    let Some(plan) = plan else { return read_found(&mut line, request, results).await };
    let mut scan = line.begin_scan(&plan);
    loop {
        let report = line.scan_turn(&mut scan).await.map_err(unusable)?;
        let is_over = report.over;
        results.add_report(report);
        read_found(&mut line, request, results).await?;
        if is_over {
            return Ok(());
        }
    }
}

async fn read_found(line: &mut StandaloneLine, request: &Request, results: &mut Results) -> Result<(), Failure> {
    while let Some((place, address, suggested)) = results.next_to_read(request.profile(Dialect::Modbus).is_some()) {
        let profile = request.profile(address.dialect()).or(suggested);
        let result = match line.read(address, profile).await.map_err(unusable)? {
            Ok(reading) => MeterResult::Read(reading),
            Err(NotRead { reason, advice, raw }) => MeterResult::NotRead { reason, advice, raw },
        };
        results.add_result(place, address, result)?;
    }
    Ok(())
}

/// Reads as many of the registers of `view` as the device serves.
async fn read_registers(line: &mut StandaloneLine, address: Address, view: RegisterView) -> Result<Reading, Failure> {
    for profile in view.profiles() {
        match line.read(address, Some(profile)).await.map_err(unusable)? {
            Ok(reading) => return Ok(reading),
            Err(NotRead { reason, .. }) if reason == MissReason::Refused.name() => {}
            Err(NotRead { advice, .. }) => return Err(Failure::Refused(advice.text)),
        }
    }
    Err(Failure::Refused(format!("unit {address} refuses {} {}: {}", view.table.name(), view.address, view.advice())))
}

fn unusable(LineDown(advice): LineDown) -> Failure {
    Failure::Unreachable(advice.text)
}
