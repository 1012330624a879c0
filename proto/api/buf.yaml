version: v2
lint:
  use:
    - STANDARD
  ignore_only:
    # Released names stay.
    PACKAGE_DIRECTORY_MATCH: [access_review, cluster, exchange, follow, import_values, secret_versions, secret_watch, signin, values, watch]
    # ExchangeToken takes the request of AssumeRoleWithWebIdentity.
    RPC_REQUEST_RESPONSE_UNIQUE: [exchange, lockstep/sts]
    RPC_REQUEST_STANDARD_NAME: [exchange, lockstep]
    # Messages spell abbreviations as words, and calls as AWS does.
    RPC_RESPONSE_STANDARD_NAME: [lockstep]
breaking:
  use:
    - FILE
