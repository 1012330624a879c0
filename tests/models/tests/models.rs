//! The models, with the bounds of CI.
