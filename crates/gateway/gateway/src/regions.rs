//! The Regions that a gateway serves. A development cluster adds a Region when a request first names it.

use crate::Services;
use async_trait::async_trait;
use operation::Fault;
use std::sync::OnceLock;

/// AWS has 40 Regions in all its partitions.
const REGIONS_MAX: usize = 64;

/// Starts Regions that a request names and the gateway does not serve yet. Only for development clusters.
#[async_trait]
pub trait StartRegion: Send + Sync + 'static {
    /// Returns when the gateway serves the Region, or at once if the cluster does not have it.
    ///
    /// # Errors
    /// If the Region does not start in time.
    async fn start_region(&self, name: &str) -> Result<(), Fault>;
}

/// The served Regions, in the order of their addition. None is removed, so a call can use its Region without a lock.
pub(crate) struct Regions([OnceLock<Services>; REGIONS_MAX]);

impl Regions {
    /// Creates the list.
    pub fn new(regions: Vec<Services>) -> Self {
        let own = Self([const { OnceLock::new() }; REGIONS_MAX]);
        regions.into_iter().for_each(|services| own.add(services));
        own
    }

    /// Adds a Region.
    ///
    /// # Panics
    /// If there are more Regions than AWS has.
    pub fn add(&self, mut services: Services) {
        // Take the first empty cell. An occupied one hands the value back.
        for cell in &self.0 {
            match cell.set(services) {
                Ok(()) => return,
                Err(rejected) => services = rejected,
            }
        }
        panic!("{REGIONS_MAX} Regions are served already");
    }

    /// Returns all Regions.
    pub fn iter(&self) -> impl Iterator<Item = &Services> {
        self.0.iter().map_while(OnceLock::get)
    }

    /// Returns the Region with this name.
    pub fn named(&self, name: &str) -> Option<&Services> {
        self.iter().find(|services| services.region.as_str() == name)
    }
}
