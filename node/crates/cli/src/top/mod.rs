//! `hearth top`: the cluster as a live screen, for a terminal.
//!
//! ```text
//!   statuses of the cluster --\
//!                              +--> View --> screen --> terminal
//!   keys ---------------------/                  \--> picture: a file for documents
//! ```

mod picture;
mod screen;

use std::io::IsTerminal as _;
use std::path::PathBuf;
use std::time::Duration;

use api_messages::admin as api;
use client::contexts::Login;
use client::failure::Failure;
use client::session::Session;
use ratatui::DefaultTerminal;
use ratatui::crossterm::event::{self, Event, KeyCode, KeyEventKind, KeyModifiers};
use screen::View;
use tokio::sync::mpsc;

use super::status;

/// The time on the screen goes on, also if no status comes.
const FRAME: Duration = Duration::from_millis(500);
/// Statuses and keys that wait to be shown.
const QUEUE: usize = 32;

/// Show a live view of nodes, rates, problems and events
#[derive(Debug, clap::Args)]
pub struct Args {}

/// Write a picture of a screen into an SVG file, as the documents have it
#[derive(Debug, clap::Args)]
pub struct PictureArgs {
    #[arg(value_enum)]
    screen: PicturedScreen,
    file: PathBuf,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum PicturedScreen {
    Top,
    Status,
}

enum Input {
    Status(Box<api::StatusReply>),
    /// No node answers, for this reason.
    Lost(String),
    Quit,
}

pub async fn run(login: &Login) -> Result<(), Failure> {
    if !(std::io::stdout().is_terminal() && std::io::stdin().is_terminal()) {
        return Err(Failure::Usage(
            "`hearth top` needs a terminal: without one use `hearth status --watch`".to_owned(),
        ));
    }
    // An address that is wrong is an error before the screen is taken.
    Session::open(login).await?;
    let mut terminal = ratatui::init();
    let shown = show(&mut terminal, login).await;
    ratatui::restore();
    shown.map_err(|error| Failure::Refused(format!("the terminal: {error}")))
}

async fn show(terminal: &mut DefaultTerminal, login: &Login) -> std::io::Result<()> {
    let (sender, mut inputs) = mpsc::channel(QUEUE);
    let keys = sender.clone();
    std::thread::spawn(move || read_keys(&keys));
    tokio::spawn(feed(login.clone(), sender));
    let mut view = View::default();
    loop {
        terminal.draw(|frame| screen::draw(frame, &view))?;
        match tokio::time::timeout(FRAME, inputs.recv()).await {
            Ok(Some(Input::Status(status))) => view.add(*status),
            Ok(Some(Input::Lost(reason))) => view.lost = Some(reason),
            Ok(Some(Input::Quit) | None) => return Ok(()),
            Err(_) => {}
        }
    }
}

/// Ends when the screen does.
async fn feed(login: Login, inputs: mpsc::Sender<Input>) {
    let (statuses, losses) = (inputs.clone(), inputs.clone());
    // Whatever ended it: there is nobody to tell.
    let _ = status::follow(
        &login,
        |status| statuses.try_send(Input::Status(Box::new(status.clone()))).map_or_else(ended_if_closed, Ok),
        |reason| drop(losses.try_send(Input::Lost(reason.to_owned()))),
    )
    .await;
}

/// A status that the screen has no time for is left out.
#[expect(clippy::needless_pass_by_value, reason = "the shape that map_or_else takes")]
fn ended_if_closed(error: mpsc::error::TrySendError<Input>) -> Result<(), Failure> {
    match error {
        mpsc::error::TrySendError::Full(_) => Ok(()),
        mpsc::error::TrySendError::Closed(_) => Err(Failure::OutputClosed),
    }
}

/// On a thread of its own: reading keys blocks.
fn read_keys(inputs: &mpsc::Sender<Input>) {
    while !inputs.is_closed() {
        let Ok(event) = event::read() else { return };
        if let Event::Key(key) = event
            && key.kind == KeyEventKind::Press
            && is_quit(key.code, key.modifiers)
        {
            let _ = inputs.blocking_send(Input::Quit);
            return;
        }
    }
}

fn is_quit(code: KeyCode, modifiers: KeyModifiers) -> bool {
    matches!(code, KeyCode::Char('q') | KeyCode::Esc)
        || code == KeyCode::Char('c') && modifiers.contains(KeyModifiers::CONTROL)
}

/// For as long as the rates need to be known.
const PICTURED_FOR: Duration = Duration::from_secs(20);

pub async fn take_picture(args: PictureArgs, login: &Login) -> Result<(), Failure> {
    let svg = match args.screen {
        PicturedScreen::Status => {
            let session = Session::open(login).await?;
            picture::of_text("$ hearth status", &status::screen(&session.status(false).await?))
        }
        PicturedScreen::Top => {
            let mut view = View::default();
            let followed = status::follow(
                login,
                |status| {
                    view.add(status.clone());
                    Ok(())
                },
                |_| {},
            );
            let _ = tokio::time::timeout(PICTURED_FOR, followed).await;
            picture::of_screen("$ hearth top", |frame| screen::draw(frame, &view))
        }
    };
    std::fs::write(&args.file, svg).map_err(|error| Failure::Refused(format!("{}: {error}", args.file.display())))
}
