//! `hearth context`: lists the clusters that this person uses, and chooses one.

use client::contexts::{Context, Contexts};
use client::failure::Failure;
use client::output;
use client::output::Out;

use super::context_add;

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// List the clusters that you are logged in to
    List,
    /// Add a cluster with a token from `hearth token create --for USER`
    ///
    /// For example: hearth context add north --at 10.0.0.1:7400
    Add(context_add::Args),
    /// Switch to another cluster
    Use {
        /// The name of the context
        name: String,
    },
    /// Remove a context; its token stays valid, unlike with `hearth logout`
    Remove {
        /// The name of the context
        name: String,
    },
}

pub async fn run(command: Command, at: &[String], out: Out) -> Result<(), Failure> {
    match command {
        Command::List => {}
        Command::Add(args) => return context_add::run(args, at, out).await,
        Command::Use { name } => Contexts::change(|all| {
            let name = all.find(Some(&name))?.0.clone();
            all.choose(&name);
            Ok(())
        })?,
        Command::Remove { name } => {
            Contexts::forget(Some(&name))?;
        }
    }
    let all = Contexts::load()?;
    let rows = all.context.iter().map(|(name, context)| {
        let mark = if *name == all.current { "*" } else { "" };
        [mark.to_owned(), name.clone(), context.user.clone(), context.at.join(","), context.cluster.clone()]
    });
    let item = |(name, context): (&String, &Context)| {
        let Context { at, cluster, user, .. } = context;
        serde_json::json!({ "name": name, "current": *name == all.current, "user": user, "at": at, "cluster": cluster })
    };
    out.show(
        || serde_json::json!({ "contexts": all.context.iter().map(item).collect::<Vec<_>>() }),
        || output::table(["", "context", "user", "nodes", "cluster"], &[], rows),
    )
}
