//! Generated code of the messages on disk.

/// Messages of IAM.
#[allow(missing_docs)]
pub mod iam {
    include!(concat!(env!("OUT_DIR"), "/lockstep.iam.v1.rs"));
}

/// Messages of KMS.
#[allow(missing_docs)]
pub mod kms {
    include!(concat!(env!("OUT_DIR"), "/lockstep.kms.v1.rs"));
}

/// Messages of the legacy release alone.
#[allow(missing_docs)]
pub mod legacy {
    include!(concat!(env!("OUT_DIR"), "/lockstep.legacy.v1.rs"));
}

/// Messages of nodes.
#[allow(missing_docs)]
pub mod node {
    include!(concat!(env!("OUT_DIR"), "/lockstep.node.v1.rs"));
}

/// Messages of Secrets Manager.
#[allow(missing_docs)]
pub mod secretsmanager {
    include!(concat!(env!("OUT_DIR"), "/lockstep.secretsmanager.v1.rs"));
}

/// Messages of Parameter Store.
#[allow(missing_docs)]
pub mod ssm {
    include!(concat!(env!("OUT_DIR"), "/lockstep.ssm.v1.rs"));
}
