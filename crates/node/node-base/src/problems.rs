//! Problems that an operator has to fix although the node may be ready. Each is in `status`, `/readyz` and the metric
//! `lockstep_problem`, and has an alert with a section in the runbook.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

/// A kind of problem.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Problem {
    /// This node's clock differs from those of its peers.
    ClockSkew,
    /// Irreversible work waits, because the time is in doubt.
    ClusterTime,
    /// The cluster's CA is not valid at this node's time.
    ClusterCa,
    /// This node's tables differ from a peer's, and no majority decides which are right.
    TablesDisputed,
    /// This node has long been unable to compare its tables with those of its peers.
    TablesUncompared,
    /// Another cluster was restored or recovered from this one.
    Superseded,
    /// A file of this node, or a backup, has writes that the cluster lacks.
    LostWrites,
    /// The cluster has gone back to an earlier state, and the bucket has later backups.
    Reverted,
    /// A copy of identities has changes that its home lacks, or two Regions name different homes.
    Identities,
    /// The standby site lacks key material.
    KeysAtOneSite,
    /// The bucket has a notice of supersession without a valid proof.
    UnprovenNotice,
    /// The bucket lacks backups.
    BackupMissing,
    /// The bucket of backups keeps previous versions of their keys.
    BackupVersioned,
    /// An audit trail lacks blocks, and no peer has supplied them.
    AuditRecordsMissing,
    /// One of the node's seals would not unseal it.
    Seal,
    /// The certificate for clients has expired.
    ClientCertificate,
    /// Clients are rejected for lack of connections.
    Connections,
    /// Files of the data directory were deleted by another program, or have decayed.
    DeletedFiles,
    /// The accounts are near what the disks can hold.
    LowSpace,
    /// The database is not encrypted yet, or its key is not replaced, because a rekey fails or is overdue.
    DiskKey,
    /// Log lines are lost.
    Log,
    /// The configuration file is invalid, or needs a restart.
    Configuration,
}

impl Problem {
    /// Every kind, so that the metric can report those that are absent.
    pub const ALL: &[Self] = &[
        Self::ClockSkew,
        Self::ClusterTime,
        Self::ClusterCa,
        Self::TablesDisputed,
        Self::TablesUncompared,
        Self::Superseded,
        Self::LostWrites,
        Self::Reverted,
        Self::Identities,
        Self::KeysAtOneSite,
        Self::UnprovenNotice,
        Self::BackupMissing,
        Self::BackupVersioned,
        Self::AuditRecordsMissing,
        Self::Seal,
        Self::ClientCertificate,
        Self::Connections,
        Self::DeletedFiles,
        Self::LowSpace,
        Self::DiskKey,
        Self::Log,
        Self::Configuration,
    ];

    /// The label of the metric.
    pub fn label(self) -> &'static str {
        match self {
            Self::ClockSkew => "clock_skew",
            Self::ClusterTime => "cluster_time",
            Self::ClusterCa => "cluster_ca",
            Self::TablesDisputed => "tables_disputed",
            Self::TablesUncompared => "tables_uncompared",
            Self::Superseded => "superseded",
            Self::LostWrites => "lost_writes",
            Self::Reverted => "reverted",
            Self::Identities => "identities",
            Self::KeysAtOneSite => "keys_at_one_site",
            Self::UnprovenNotice => "unproven_notice",
            Self::BackupMissing => "backup_missing",
            Self::BackupVersioned => "backup_versioned",
            Self::AuditRecordsMissing => "audit_records_missing",
            Self::Seal => "seal",
            Self::ClientCertificate => "client_certificate",
            Self::Connections => "connections",
            Self::DeletedFiles => "deleted_files",
            Self::LowSpace => "low_space",
            Self::DiskKey => "disk_key",
            Self::Log => "log",
            Self::Configuration => "configuration",
        }
    }
}

/// Present problems, each with a line that names the fix.
pub type Found = BTreeMap<Problem, String>;

/// The problems that background tasks have found.
#[derive(Debug, Default)]
pub struct Problems(Mutex<Found>);

impl Problems {
    /// Sets or ends a problem. Logs its beginning and its end.
    pub fn set(&self, problem: Problem, text: Option<String>) {
        let mut found = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        match text {
            Some(text) => {
                if found.insert(problem, text.clone()).is_none() {
                    tracing::warn!(problem = problem.label(), "{text}");
                }
            }
            None => {
                if found.remove(&problem).is_some() {
                    tracing::info!(problem = problem.label(), "the problem is resolved");
                }
            }
        }
    }

    /// Ends a problem without a log line.
    pub fn forget(&self, problem: Problem) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).remove(&problem);
    }

    /// The problems that are present now, with their messages.
    pub fn found(&self) -> Found {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}
