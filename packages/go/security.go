package ottla

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Security has what clients need for a broker [WithSecurity] or [WithSignIn]: TLS and SASL.
type Security struct {
	// Username and Password are also the client id and secret of "oauthbearer", and the access key of "aws-msk-iam".
	Username string
	Password string
	// TLS trusts the certificate of the broker, and with "mtls" has that of the client. It is nil with
	// security.inter.broker.protocol=SASL_PLAINTEXT.
	TLS *tls.Config
	// CAFile has the certificate to trust as PEM. The file exists until the broker stops.
	CAFile string
	// Mechanism is PLAIN, unless sasl.enabled.mechanisms or [WithSignIn] leaves it out. It is empty without SASL.
	Mechanism string
	// Token is a signed token, and TokenURL the endpoint that issues further ones, with "oauthbearer".
	Token, TokenURL string
	// Wrong has a wrong password, an expired token or a certificate of another authority. It is set [WithSignIn].
	Wrong *Security
}

// readSecurity reads the files that --secure has written.
func readSecurity(folder string) (*Security, error) {
	text, err := os.ReadFile(filepath.Join(folder, "librdkafka.conf"))
	if err != nil {
		return nil, fmt.Errorf("ottla: the settings for clients: %w", err)
	}
	settings := map[string]string{}
	for _, line := range strings.Split(string(text), "\n") {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		settings[name] = value
	}
	caFile := settings["ssl.ca.location"]
	certificate, err := os.ReadFile(caFile)
	if err != nil {
		return nil, fmt.Errorf("ottla: %w", err)
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(certificate)
	security := &Security{
		Username:  cmp.Or(settings["sasl.username"], settings["sasl.oauthbearer.client.id"]),
		Password:  cmp.Or(settings["sasl.password"], settings["sasl.oauthbearer.client.secret"]),
		CAFile:    caFile,
		Mechanism: settings["sasl.mechanism"],
		TokenURL:  settings["sasl.oauthbearer.token.endpoint.url"],
	}
	if settings["security.protocol"] != "SASL_PLAINTEXT" {
		security.TLS = &tls.Config{RootCAs: trusted}
	}
	if file := settings["ssl.key.location"]; file != "" {
		pair, err := tls.LoadX509KeyPair(file, file)
		if err != nil {
			return nil, fmt.Errorf("ottla: %w", err)
		}
		security.TLS.Certificates = []tls.Certificate{pair}
	}
	// Only some ways of signing in have these two.
	token, _ := os.ReadFile(filepath.Join(folder, "token.jwt"))
	security.Token = string(token)
	security.Wrong, _ = readSecurity(filepath.Join(folder, "wrong"))
	return security, nil
}
