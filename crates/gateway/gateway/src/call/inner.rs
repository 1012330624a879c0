//! In-process API calls, with which CloudFormation stacks manage their resources. They skip the port and
//! authentication, and then run as a client's call does.

use super::audit::{AuditData, Caller};
use super::pipeline::AuditOutputs;
use crate::Gateway;
use crate::failure::Failure;
use crate::gateway::GLOBAL_SERVICE;
use crate::server::request::Target;
use crate::wire::codec::Form;
use crate::{Services, metrics};
use bytes::Bytes;
use operation::{Call, Fault};
use proto::Encoded;
use state_machine::{Outcome, Region, RequestId, deduplication};
use tokio::time::Instant;

impl Gateway {
    /// Runs an operation for a caller who is authenticated, and records it. The request and the response are AWS JSON. `None` if the call's Region
    /// is not served.
    pub async fn call(
        &self,
        mut call: Call,
        service: &str,
        operation: &str,
        request: Vec<u8>,
    ) -> Option<Result<Vec<u8>, Fault>> {
        let services = self.serving(&call.region, service)?;
        let started_at = Instant::now();
        call.region = services.region.clone();
        let target = proto::json_service(service, operation)
            .map_or_else(|| Target::unknown(operation), |info| Target::of(info, operation));

        let details = call.details.clone();
        let mut audit =
            AuditData { caller: Caller::Authenticated(call.clone()), request: None, soft_denials: Vec::new(), details };
        let outcome = self.run_inner(services, &target, &call, request.into(), &mut audit).await;
        let outcome = self.record_outcome(&audit, &target, outcome);

        let code = outcome.as_ref().err().map(|failure| failure.fault.code);
        metrics::completed(
            &target,
            services.operation(&target).map(|registered| &registered.metrics),
            code,
            started_at.elapsed(),
        );
        Some(outcome.map(Vec::from).map_err(|failure| failure.fault))
    }

    async fn run_inner(
        &self,
        services: &Services,
        target: &Target,
        call: &Call,
        request: Bytes,
        audit: &mut AuditData,
    ) -> Result<(Bytes, Encoded), Failure> {
        let registered = services.operation(target).ok_or_else(|| Failure::unknown_operation(target, Form::Json))?;
        if !services.keeps_identities() {
            // Another Region has the identities. A read barrier there lets authorization see every revocation.
            services.identities.read().await.map_err(Fault::from)?;
        }
        if let Some(rates) = &services.rates {
            let (service, operation) = registered.handler.name();
            rates.admit(&call.caller.account, service, operation, call.received_at)?;
        }

        let outputs = AuditOutputs { request: &mut audit.request, soft_denials: &mut audit.soft_denials };
        self.execute(services, registered, Form::Json, request, call, outputs).await
    }

    /// True if the change with this id by a service of a Region has taken effect, and its outcome is still kept. `None` if the Region is not served.
    pub async fn has_taken_effect(&self, region: &Region, service: &str, id: RequestId) -> Option<Result<bool, Fault>> {
        let view = self.serving(region, service)?.replica.read().await;
        Some(
            view.map(|view| matches!(deduplication::outcome(&*view, id), Some(Outcome::Reply(_)))).map_err(Fault::from),
        )
    }

    /// Returns the services that handle a call. The first Region handles all calls to IAM.
    fn serving(&self, region: &Region, service: &str) -> Option<&Services> {
        if service == GLOBAL_SERVICE { Some(self.first_region()) } else { self.services_of(region) }
    }
}
