//! Single sign-on, which AWS's IAM does not have. Its messages are in `proto/api/signin`.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number, Text};
pub use crate::messages::signin::v1;
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The operations whose callers have no credentials yet.
pub const UNSIGNED: [&str; 5] =
    ["ListSignInProviders", "StartSignIn", "FinishSignIn", "AssumeRoleWithSignIn", "EndSignIn"];

static ACCOUNT_TEXT: Text = Text::matching("[0-9]{12}", "[0-9]{12}").max(12);
static SHORT: Text = Text::any().min(1).max(255);
static LONG: Text = Text::any().min(1).max(2_048);
static SCOPE: Text = Text::matching("[!-~]+", "[!-~]+").max(255);
static SECRET: Text = Text::any().min(1).max(1_024).sensitive();
static TOKEN: Text = Text::any().max(40_000).sensitive();
static DURATION: Number = Number::any().min(900).max(86_400);

const TEXT: Kind = Kind::Text(&ANY_TEXT);

const fn url(number: u32) -> Member {
    Member::one("Url", number, Kind::Text(&SHORT)).required()
}

const fn hidden(name: &'static str, number: u32) -> Member {
    Member::one(name, number, Kind::Text(&TOKEN)).hidden()
}

const ACCOUNT: Member = Member::one("Account", 1, Kind::Text(&ACCOUNT_TEXT));
const PERSON: Member = Member::one("Person", 5, TEXT);
const PROVIDER: Member = Member::one("Provider", 6, TEXT);
const AUDIENCE: Member = Member::one("Audience", 7, TEXT);
const SUBJECT: Member = Member::one("SubjectFromWebIdentityToken", 8, TEXT);

static LISTED: Message = Message { members: &[url(1), Member::one("Name", 2, TEXT)] };

/// Declares the service from its operations, each with its messages and their members.
macro_rules! service {
    ($($name:literal: $request:ident $asked:tt => $response:ident $answered:tt,)*) => {
        /// The service, over gRPC and AWS JSON.
        pub static SERVICE: ServiceInfo = ServiceInfo {
            name: "lockstep",
            target_prefix: "LockstepSignIn",
            grpc_service: "lockstep.signin.v1.SignInService",
            api_version: "",
            xml_namespace: "",
            operations: &[$(OperationInfo { name: $name, has_output: true, http: None }),*],
        };
        $(
            impl Model for v1::$request {
                const MODEL: &'static Message = {
                    static MESSAGE: Message = Message { members: &$asked };
                    &MESSAGE
                };
            }

            impl Model for v1::$response {
                const MODEL: &'static Message = {
                    static MESSAGE: Message = Message { members: &$answered };
                    &MESSAGE
                };
            }

            impl Operation for v1::$request {
                type Output = v1::$response;
                const SERVICE: &'static str = "lockstep";
                const NAME: &'static str = $name;
            }
        )*
    };
}

service! {
    "AssumeRoleWithSignIn": AssumeRoleWithSignInRequest [
        hidden("SignInToken", 1).required(),
        Member::one("RoleArn", 2, Kind::Text(&LONG)).required(),
    ] => AssumeRoleWithSignInResponse [
        Member::one("AccessKeyId", 1, TEXT),
        hidden("SecretAccessKey", 2),
        hidden("SessionToken", 3),
        Member::one("Expiration", 4, Kind::Time),
        PERSON, PROVIDER, AUDIENCE, SUBJECT,
    ],
    "DeleteSignInProvider": DeleteSignInProviderRequest [url(1)] => DeleteSignInProviderResponse [],
    "EndSignIn": EndSignInRequest [hidden("SignInToken", 1).required()] => EndSignInResponse [
        PERSON, PROVIDER, AUDIENCE, SUBJECT,
    ],
    "FinishSignIn": FinishSignInRequest [hidden("Flow", 1).required(), hidden("Callback", 2)] => FinishSignInResponse [
        Member::one("IntervalSeconds", 1, Kind::Integer(&ANY_NUMBER)),
        hidden("SignInToken", 2),
        Member::one("Expiration", 3, Kind::Time),
        Member::list("RoleArns", 4, TEXT, Length::any()),
        PERSON, PROVIDER, AUDIENCE, SUBJECT,
    ],
    "ListSignInProviders": ListSignInProvidersRequest [ACCOUNT] => ListSignInProvidersResponse [
        ACCOUNT,
        Member::list("Providers", 2, Kind::Structure(&LISTED), Length::any()).written_empty(),
        Member::one("Region", 3, TEXT),
    ],
    "ListSignedInPeople": ListSignedInPeopleRequest [
        Member::one("Person", 1, Kind::Text(&SHORT)).required(),
    ] => ListSignedInPeopleResponse [
        Member::list("People", 1, TEXT, Length::any()).written_empty(),
        Member::one("UserId", 2, TEXT),
        Member::one("HasActiveAccessKey", 3, Kind::Truth),
        Member::one("RevokesByOrigin", 4, Kind::Truth),
        Member::one("IsCaller", 5, Kind::Truth),
    ],
    "PutSignInDeviceClient": PutSignInDeviceClientRequest [
        url(1),
        Member::one("ClientId", 2, Kind::Text(&SHORT)).required(),
        Member::one("ClientSecret", 3, Kind::Text(&SECRET)).hidden(),
    ] => PutSignInDeviceClientResponse [],
    "PutSignInProvider": PutSignInProviderRequest [
        url(1),
        Member::one("ClientId", 2, Kind::Text(&SHORT)).required(),
        Member::one("ClientSecret", 3, Kind::Text(&SECRET)).hidden(),
        Member::one("Name", 4, Kind::Text(&SHORT)),
        Member::list("Scopes", 5, Kind::Text(&SCOPE), Length::any().max(20)),
        Member::one("NameClaim", 6, Kind::Text(&SHORT)),
        Member::one("DurationSeconds", 7, Kind::Integer(&DURATION)),
    ] => PutSignInProviderResponse [],
    "RevokeSessions": RevokeSessionsRequest [
        Member::one("Person", 1, Kind::Text(&SHORT)),
        Member::one("RoleName", 2, Kind::Text(&SHORT)),
    ] => RevokeSessionsResponse [],
    "StartSignIn": StartSignInRequest [
        ACCOUNT,
        url(2),
        Member::one("RedirectUri", 3, Kind::Text(&LONG)),
    ] => StartSignInResponse [
        hidden("Flow", 1),
        hidden("AuthorizationUrl", 2),
        hidden("UserCode", 3),
        Member::one("IntervalSeconds", 4, Kind::Integer(&ANY_NUMBER)),
        Member::one("Expiration", 5, Kind::Time),
    ],
}
