//! The messages that the build generates from the protos, with one module for each package.

#![allow(missing_docs, clippy::all, clippy::pedantic)]

/// Every file of the API and its imports, encoded, for gRPC reflection.
pub const FILE_DESCRIPTOR_SET: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/descriptors.bin"));

// The conversions of each service's `Tag` from and to its key and value.
include!(concat!(env!("OUT_DIR"), "/tags.rs"));

pub mod kms {
    //! AWS Key Management Service.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.kms.v1");
    }
}

pub mod ssm {
    //! AWS Systems Manager. Only Parameter Store.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.ssm.v1");
    }
}

pub mod secretsmanager {
    //! AWS Secrets Manager.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.secretsmanager.v1");
    }
}

pub mod sts {
    //! AWS Security Token Service.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.sts.v1");
    }
}

pub mod token {
    //! Bearer tokens for workloads.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.token.v1");
    }
}

pub mod iam {
    //! AWS Identity and Access Management. Only the operations that a key service needs. Clients call them only by AWS Query.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.iam.v1");
    }
}

pub mod cloudformation {
    //! AWS CloudFormation. Only stacks and their change sets. Clients call them only by AWS Query.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.cloudformation.v1");
    }
}

pub mod ram {
    //! AWS Resource Access Manager. Only the operations for sharing parameters and keys.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.ram.v1");
    }
}

pub mod rolesanywhere {
    //! AWS IAM Roles Anywhere. Without subjects and notifications.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.rolesanywhere.v1");
    }
}

pub mod acm {
    //! AWS Certificate Manager.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.acm.v1");
    }
}

pub mod acmpca {
    //! AWS Private Certificate Authority.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.acmpca.v1");
    }
}

pub mod cloudwatch {
    //! Amazon CloudWatch. Only metrics.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.cloudwatch.v1");
    }
}

pub mod follow {
    //! Followers of certificates. AWS's API has none.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.acm.follow.v1");
    }
}

pub mod events {
    //! Amazon EventBridge. Only buses, rules and targets.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.events.v1");
    }
}

pub mod sns {
    //! Amazon Simple Notification Service. Only topics and subscriptions.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.sns.v1");
    }
}

pub mod cloudtrail {
    //! AWS CloudTrail. Only trails and the search for records.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.cloudtrail.v1");
    }
}

pub mod tagging {
    //! AWS Resource Groups Tagging API. Only the search for resources.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.tagging.v1");
    }
}

pub mod watch {
    //! Changes of parameters, which AWS's API does not have.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.ssm.watch.v1");
    }
}

pub mod secret_versions {
    //! Authors and destruction of the versions of secrets, which AWS's API does not have.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.secretsmanager.versions.v1");
    }
}

pub mod secret_watch {
    //! Changes of secrets, which AWS's API does not have.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.secretsmanager.watch.v1");
    }
}

pub mod access_review {
    //! Access reviews, which AWS's API does not have.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.accessreview.v1");
    }
}

pub mod values {
    //! Atomic writes and reads of parameters and secrets, which AWS's API does not have.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.values.v1");
    }
}

pub mod importvalues {
    //! Imports and copies that a node plans, which AWS's API does not have.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.importvalues.v1");
    }
}

pub mod cluster {
    //! The nodes of the cluster and the quotas, which AWS's API does not have.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.cluster.v1");
    }
}

pub mod signin {
    //! Single sign-on, which AWS's API does not have.
    pub mod v1 {
        //! Version 1 of our package.
        tonic::include_proto!("lockstep.signin.v1");
    }
}
