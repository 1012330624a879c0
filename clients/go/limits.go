package lockstep

import "time"

const (
	// The longest wait for a token. The service config has the same timeout for a call.
	refreshTimeout = 30 * time.Second
	// The pause after a failed refresh. It doubles as long as the previous token is valid.
	refreshPauseMin = time.Second
	refreshPauseMax = 30 * time.Second
	// The lifetime of a token that the client signs. Half of it outlasts a stream.
	tokenSeconds = 900
	// The token of a session lasts as long as the session, up to the limit of the nodes.
	sessionTokenSecondsMax = 12 * 60 * 60
	// The assumed lifetime of a token whose expiry is unknown.
	unknownLifetime = 10 * time.Minute

	// Pings find a node that is frozen or cut off. grpc-go allows no shorter interval.
	pingInterval = 10 * time.Second
	pingTimeout  = 5 * time.Second
	// These two bound the delay after an outage. gRPC's defaults are 20 seconds and two minutes.
	connectTimeout    = 5 * time.Second
	reconnectPauseMax = time.Second

	// The service config's retry policy, for streams. The ceiling of the random pause doubles with each failure.
	backoffMin         = 200 * time.Millisecond
	backoffMax         = 2 * time.Second
	streamRetryTimeout = 30 * time.Second

	// Calls read the files of certificates at most this often.
	reloadInterval = time.Second
	// How often a call without a connection looks for failed handshakes.
	handshakePollInterval = 200 * time.Millisecond
	// The wait for the output of a credential_process that has exited. A child of it may keep the pipes open.
	processOutputTimeout = time.Second
)
