//! Sends messages of SNS to web servers and functions, and by e-mail. Serves the certificate of their signatures, and the links that
//! confirm or end a subscription.

use crate::Config;
use crate::base::limits;
use crate::tasks::certificates::domain_approval_page::{SUSPENDED, html, resource};
use crate::tasks::delivery::invoke::invoke;
use crate::tasks::delivery::rotation_functions::ConfiguredFunctions;
use crate::tasks::delivery::sending::{check_status, in_order, permanent_failure, retryable_failure};
use node_config::{Notifications, admits};

use async_trait::async_trait;
use gateway::{Site, SiteRequest, SiteResponse};
use http::{Method, Request, Uri};
use operation::{Fault, FaultKind};
use sns::{Action, Endpoints, Link, Outgoing, Sns};
use state_machine::delivery::{Failure, Sent};
use std::sync::Arc;

/// The first part of the site's path.
pub(crate) const PATH: &str = "sns";

/// The endpoints that the configuration allows.
pub(crate) struct ConfiguredEndpoints {
    notifications: Notifications,
    functions: Arc<ConfiguredFunctions>,
}

#[async_trait]
impl Endpoints for ConfiguredEndpoints {
    fn check(&self, account: &str, protocol: &str, endpoint: &str) -> Result<(), String> {
        let (is_allowed, reason) = match protocol {
            "lambda" => (self.functions.external(endpoint, account).is_some(), "does not have this function"),
            _ if !admits(self.notifications.accounts.as_deref(), account) => (false, "does not allow this account"),
            "email" | "email-json" => (self.notifications.mail.is_some(), "has no mail server"),
            _ => {
                let url: Option<Uri> = endpoint.parse().ok();
                let host = url.as_ref().and_then(Uri::host);
                (host.is_some_and(|host| self.notifications.allows(host)), "does not allow this host")
            }
        };
        if is_allowed { Ok(()) } else { Err(format!("The configuration of the cluster {reason}")) }
    }

    async fn send(
        &self,
        account: &str,
        messages: &mut (dyn Iterator<Item = Result<Outgoing, Failure>> + Send),
    ) -> Sent {
        in_order(messages, |message| self.send_one(account, message)).await
    }
}

impl ConfiguredEndpoints {
    pub(crate) fn new(config: &Config, functions: Arc<ConfiguredFunctions>) -> Self {
        Self { notifications: config.notifications.clone().unwrap_or_default(), functions }
    }

    async fn send_one(&self, account: &str, message: Result<Outgoing, Failure>) -> Result<(), Failure> {
        // The configuration may have changed since the subscription.
        let check = |protocol, endpoint: &str| self.check(account, protocol, endpoint).map_err(retryable_failure);
        match message? {
            Outgoing::Request { url, headers, body } => {
                check("https", &url)?;
                let mut request = Request::post(&url);
                for (name, value) in headers {
                    request = request.header(name, value);
                }
                let request = request.body(body.into_bytes()).map_err(|cause| permanent_failure(cause.to_string()))?;

                let call = outbound::Call::new(limits::EVENT_TARGET_TIMEOUT, limits::SUBSCRIBER_RESPONSE_BYTES_MAX);
                let response = call.ca(self.notifications.ca.as_deref()).ask(request).await;
                check_status(response.map_err(retryable_failure)?.status())
            }
            Outgoing::Invocation { function, event } => {
                check("lambda", &function)?;
                let function = self.functions.external(&function, account);
                let function =
                    function.ok_or_else(|| retryable_failure("the configuration does not have this function"))?;
                invoke(&function, account, event.into_bytes()).await.map_err(retryable_failure)
            }
            Outgoing::Mail { to, subject, text } => {
                check("email", &to)?;
                let server = self.notifications.mail.as_ref().expect("there is a mail server");
                let sent = server.send(&[to], &subject, &text).await;
                sent.map_err(retryable_failure)
            }
        }
    }
}

/// The certificate and the links for receivers of a Region's notifications.
pub(crate) struct NotificationSite(pub(crate) Arc<Sns>);

#[async_trait]
impl Site for NotificationSite {
    fn service(&self) -> &'static str {
        "sns"
    }

    async fn respond(&self, request: SiteRequest) -> SiteResponse {
        let (part, token) = request.path.split_once('/').unwrap_or((&request.path, ""));
        let action = [Action::Confirm, Action::Unsubscribe].into_iter().find(|action| action.path() == part);
        match action {
            Some(action) => self.follow(action, token, request.method == Method::POST).await,
            None => certificate(self.0.certificate(&request.path)),
        }
    }
}

impl NotificationSite {
    async fn follow(&self, action: Action, token: &str, is_post: bool) -> SiteResponse {
        let operation = match action {
            Action::Confirm => "ConfirmSubscription",
            Action::Unsubscribe => "Unsubscribe",
        };
        let link = match self.0.open_link(action, token).await {
            Ok(link) => link,
            Err(fault) => return rejected(operation, fault),
        };

        // Mail filters open links, so a link from an e-mail takes effect only when its form is posted.
        if link.is_mail && !is_post {
            return page("GetSubscription", 200, None, &confirmation_form(&link));
        }

        let response = match self.0.follow_link(&link).await {
            Ok(()) if link.is_mail => page(operation, 200, None, "<h1>Done</h1>\n<p>Thank you.</p>"),
            Ok(()) => xml_response(operation, &link),
            Err(fault) => rejected(operation, fault),
        };
        SiteResponse { resource: Some(resource("AWS::SNS::Subscription", &link.subscription)), ..response }
    }
}

/// The confirmation form. Nothing is escaped: names of topics have no characters that HTML reserves.
fn confirmation_form(Link { action, topic, .. }: &Link) -> String {
    let (text, button) = match action {
        Action::Confirm => ("Do you want the messages of this topic?", "Subscribe"),
        Action::Unsubscribe => ("Do you want no more messages of this topic?", "Unsubscribe"),
    };
    format!("<h1>{text}</h1>\n<p>{topic}</p>\n<form method=\"post\"><button>{button}</button></form>")
}

/// A server that follows the link gets AWS's response.
fn xml_response(operation: &'static str, link: &Link) -> SiteResponse {
    let result = match link.action {
        Action::Confirm => {
            format!("<{operation}Result><SubscriptionArn>{}</SubscriptionArn></{operation}Result>", link.subscription)
        }
        Action::Unsubscribe => String::new(),
    };
    let body = format!(
        "<{operation}Response xmlns=\"http://sns.amazonaws.com/doc/2010-03-31/\">{result}</{operation}Response>"
    );
    let content_type = "text/xml";
    let headers = Vec::new();
    SiteResponse { operation, resource: None, error: None, status: 200, content_type, headers, body: body.into_bytes() }
}

fn rejected(operation: &'static str, fault: Fault) -> SiteResponse {
    let (status, text) = match fault.kind {
        FaultKind::NotFound => {
            (404, "<h1>This link is not valid any more</h1>\n<p>The subscription does not exist.</p>")
        }
        FaultKind::Denied if fault.code == "AccessDeniedException" => (403, SUSPENDED),
        FaultKind::Denied => {
            (403, "<h1>This link is not enough</h1>\n<p>The subscription is ended by a signed call.</p>")
        }
        _ => (503, "<h1>Please try again</h1>"),
    };
    page(operation, status, Some(fault), text)
}

fn page(operation: &'static str, status: u16, error: Option<Fault>, content: &str) -> SiteResponse {
    html("Subscription", operation, status, error, content)
}

fn certificate(found: Option<String>) -> SiteResponse {
    let operation = "GetSigningCertificate";
    let Some(certificate) = found else {
        let fault = Fault::new(FaultKind::NotFound, "NotFound", "There is no such certificate.");
        return html("Certificate", operation, 404, Some(fault), "<h1>There is no such page</h1>");
    };
    let content_type = "application/x-pem-file";
    let headers = Vec::new();
    SiteResponse {
        operation,
        resource: None,
        error: None,
        status: 200,
        content_type,
        headers,
        body: certificate.into_bytes(),
    }
}
