//! The name of each kind of entry, for the log lines of the consensus library.

use std::fmt;

use crate::Entry;

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::CreateCluster { .. } => "create-cluster",
            Self::AddNode { .. } => "add-node",
            Self::AdmitNode { .. } => "admit-node",
            Self::ChangeAccess { .. } => "change-access",
            Self::Recorded { entry, .. } | Self::IfUnchanged { entry, .. } => return entry.fmt(f),
            Self::RenamePlace { .. } => "rename-place",
            Self::SubmitPausedBatch { .. } => "submit-paused-batch",
            Self::RecordActs { .. } => "record-acts",
            Self::ForgetActs { .. } => "forget-acts",
            Self::ChangeAlarms { .. } => "change-alarms",
            Self::ChangeFleet { .. } => "change-fleet",
            Self::RaiseLevel { .. } => "raise-level",
            Self::ChangeRecovery { .. } => "change-recovery",
            Self::AdoptLines { .. } => "adopt-lines",
            Self::AdoptMeters { .. } => "adopt-meters",
            Self::ChangeDatabase { .. } => "change-database",
            Self::ChangeServers { .. } => "change-servers",
            Self::SetValveRules { .. } => "set-valve-rules",
            Self::ChangeInventory { .. } => "change-inventory",
            Self::SetNodeAddress { .. } => "set-node-address",
            Self::SetDraining { .. } => "set-draining",
            Self::RemoveNode { .. } => "remove-node",
            Self::ImportLines { .. } => "import-lines",
            Self::ImportMeters { .. } => "import-meters",
            Self::RemoveLine { .. } => "remove-line",
            Self::RemoveMeter { .. } => "remove-meter",
            Self::SetMeterEnabled { .. } => "set-meter-enabled",
            Self::AssignLines { .. } => "assign-lines",
            Self::RevokeLines { .. } => "revoke-lines",
            Self::ReleaseLines { .. } => "release-lines",
            Self::SubmitCommand { .. } => "submit-command",
            Self::StartCommand { .. } => "start-command",
            Self::FinishCommand { .. } => "finish-command",
            Self::CancelCommand { .. } => "cancel-command",
            Self::ExpireCommands { .. } => "expire-commands",
            Self::ForgetCommands { .. } => "forget-commands",
            Self::ReportUnits { .. } => "report-units",
            Self::SetCalendar { .. } => "set-calendar",
            Self::ChooseCalendar { .. } => "choose-calendar",
            Self::ChangeRecoveryKey { .. } => "change-recovery-key",
            Self::ChangeRadio { .. } => "change-radio",
            Self::SetAlarmRule { .. } => "set-alarm-rule",
            Self::ExpirePaused { .. } => "expire-paused",
            Self::ChangeOutlet { .. } => "change-outlet",
            Self::SetPolicy { .. } => "set-policy",
            Self::RemovePolicy { .. } => "remove-policy",
            Self::ForgetEndedDuties { .. } => "forget-ended-duties",
            Self::UpdateLines { .. } => "update-lines",
            Self::UpdateMeters { .. } => "update-meters",
            Self::SubmitBatch { .. } => "submit-batch",
            Self::PauseBatch { .. } => "pause-batch",
            Self::CancelBatch { .. } => "cancel-batch",
        })
    }
}
