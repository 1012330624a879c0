//! Exhaustive checks of the protocols above the consensus.
