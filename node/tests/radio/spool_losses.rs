//! A spool that is damaged or gone is a counted loss (docs/operate/troubleshooting.md#a-damaged-spool).

use std::fs;
use std::ops::Range;

use test_support::wmbus::Record;

use super::network::{Network, heard, heat_meter};
use crate::billing::office::Clerk;
use crate::harness::{Node, complaint, eventually, run};

const SPOOL: &str = "spool.redb";

async fn network(nodes: usize) -> Option<Network> {
    let network = Network::start(nodes, "").await?;
    network.register(heat_meter(7), "");
    Some(network)
}

/// Delivers a reading for each of these past hours.
async fn post(network: &Network, node: usize, hours: Range<u32>) {
    let telegram = |hours: u32| heat_meter(7).clear(&[Record::kwh(5_000 - hours)]);
    let messages: Vec<_> = hours.rev().map(|ago| heard(&telegram(ago), network.ago(ago.into(), 0), "roof")).collect();
    assert_eq!(network.post(node, &messages).await, format!("{}|0|0|0|0", messages.len()));
}

/// Waits until the status has exactly these losses, each as `code node records`.
async fn until_losses(node: &Node, expected: &[&str]) {
    let has_them = async || {
        let status = node.status(false).await.filter(|status| status.leader != 0)?;
        let losses =
            status.problems.into_iter().filter(|it| matches!(it.code.as_str(), "spool-damaged" | "spool-lost"));
        let losses = losses.map(|it| format!("{} {} {}", it.code, it.parameters["name"], it.parameters["records"]));
        losses.eq(expected.iter().copied()).then_some(())
    };
    eventually(&format!("the status has the losses {expected:?}"), has_them).await;
}

/// Kills `node`, does `damage`, and starts it again.
fn restart_after(node: &mut Node, damage: impl FnOnce(&Node) -> std::io::Result<()>) {
    node.kill();
    damage(node).expect("the files are there");
    node.start();
}

#[tokio::test]
async fn the_only_node_counts_what_its_spool_loses_and_a_restore_or_recovery_is_no_loss() {
    let Some(mut network) = network(1).await else { return };
    network.admin.run("backup create plant.backup");
    network.server.kill();
    post(&network, 0, 1..1_001).await;
    restart_after(&mut network.nodes[0], |node| fs::write(node.data_dir.join(SPOOL), ""));
    until_losses(&network.nodes[0], &["spool-damaged n1 1000"]).await;
    let status = network.admin.command("status").output().expect("hearth runs");
    assert!(String::from_utf8_lossy(&status.stdout).contains("up to 1000 records lost"), "{status:?}");

    post(&network, 0, 1..4).await;
    restart_after(&mut network.nodes[0], |node| fs::remove_file(node.data_dir.join(SPOOL)));
    until_losses(&network.nodes[0], &["spool-damaged n1 1003"]).await;
    network.admin.run("database acknowledge");
    network.admin.is_refused("database acknowledge", "nothing to acknowledge");

    // Each step ends with a true loss, so a false report before it would show in the sum.
    let config = network.nodes[0].config.display().to_string();
    let backup = network.admin.path("plant.backup");
    let carried = network.admin.path(SPOOL);
    for step in ["recover", "restore", "restore with the spool"] {
        restart_after(&mut network.nodes[0], |node| {
            fs::copy(node.data_dir.join(SPOOL), &carried)?;
            if step == "recover" {
                let output = run(&["recover", "--config", &config, "--yes"]);
                assert!(output.status.success(), "{}", complaint(&output));
            } else {
                node.restore(&backup);
            }
            if step == "restore with the spool" { fs::rename(&carried, node.data_dir.join(SPOOL)) } else { Ok(()) }
        });
        post(&network, 0, 1..3).await;
        restart_after(&mut network.nodes[0], |node| fs::write(node.data_dir.join(SPOOL), ""));
        until_losses(&network.nodes[0], &["spool-damaged n1 2"]).await;
    }

    restart_after(&mut network.nodes[0], |node| {
        [SPOOL, "high-water-mark"].iter().try_for_each(|name| fs::remove_file(node.data_dir.join(name)))
    });
    until_losses(&network.nodes[0], &["spool-lost n1 2"]).await;
}

#[tokio::test]
async fn the_loss_of_a_leader_with_an_older_copy_outlasts_that_leader_and_no_later_reading_is_passed_over() {
    let Some(mut network) = network(3).await else { return };
    let leader = network.nodes[0].ready().await.leader as usize - 1;
    let other = (leader + 1) % 3;
    let loss = format!("spool-damaged n{} 10", leader + 1);
    network.server.kill();
    post(&network, leader, 21..31).await;
    let copy = network.admin.path(SPOOL);
    network.nodes[leader].kill();
    fs::copy(network.nodes[leader].data_dir.join(SPOOL), &copy).expect("it is there");
    network.nodes[leader].start();
    post(&network, leader, 11..21).await;
    restart_after(&mut network.nodes[leader], |node| fs::rename(&copy, node.data_dir.join(SPOOL)));
    post(&network, leader, 1..11).await;
    network.server.resume();
    network.expect("SELECT COUNT(*) FROM reading", &["20"]).await;
    until_losses(&network.nodes[other], &[&loss]).await;

    network.nodes[leader].kill();
    let has_successor = async || {
        let status = network.nodes[other].status(false).await?;
        (![0, leader as u64 + 1].contains(&status.leader)).then_some(())
    };
    eventually("another node leads", has_successor).await;
    until_losses(&network.nodes[other], &[&loss]).await;
    let admin = Clerk::admin(network.dir.path(), &network.nodes[other]);
    assert_eq!(admin.command("status").output().expect("hearth runs").status.code(), Some(1));
    admin.run("database acknowledge");
    until_losses(&network.nodes[other], &[]).await;
    network.expect("SELECT COUNT(*) FROM audit WHERE what LIKE 'acknowledge the loss of 10 records%'", &["1"]).await;
}
