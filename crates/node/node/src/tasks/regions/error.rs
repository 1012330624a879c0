//! The errors of comparisons and of `lockstep operator region`.

use crate::NodeError;
use state_machine::{Region, Unavailable};

#[derive(Debug, thiserror::Error)]
pub(crate) enum RegionError {
    #[error("{0:?} is not the Region of a peer cluster: `lockstep operator region list` shows them")]
    Unknown(String),
    #[error("this version does not know the requested change")]
    UnknownChange,
    #[error("{0} responds, so it is not lost. To give it up anyway, stop its nodes first")]
    Responds(Region),
    #[error("{region} does not respond: {cause}")]
    Silent { region: Region, cause: String },
    #[error("{0} is not under [[peer_clusters]] in this node's configuration")]
    NotConfigured(Region),
    #[error("this cluster is a copy for a rehearsal, and calls no other Region")]
    Isolated,
    #[error("the node is starting or stopping")]
    NotRunning,
    #[error("the state of {region} is `{state}`: see `lockstep operator region list`, and repeat the command")]
    WrongState { region: Region, state: &'static str },
    #[error("{region} is removed, but {resource} may still wait for it: {cause}. Repeat the command")]
    NotGivenUp { region: Region, resource: String, cause: String },
    #[error(
        "failed to merge the key material of {region}, which stays rejected: {cause}. Run the command where you promoted \
         keys, and in {region} if that has removed this Region. Then repeat it here"
    )]
    NotMerged { region: Region, cause: String },
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    #[error(transparent)]
    Node(#[from] NodeError),
}

impl From<RegionError> for NodeError {
    fn from(error: RegionError) -> Self {
        match error {
            RegionError::Node(error) => error,
            error => Self::Refused(error.to_string()),
        }
    }
}
