//! Exposes the client of rustls to ../engine.ts. Arguments are passed in one shared buffer, and results as calls of `emit`.

mod rsa;

use std::cell::RefCell;
use std::io::{ErrorKind, Read, Write};
use std::ptr::null_mut;
use std::sync::Arc;
use std::time::Duration;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::Resumption;
use rustls::crypto::{ring, CryptoProvider, GetRandomFailed, KeyProvider, SecureRandom, WebPkiSupportedAlgorithms};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::sign::{CertifiedKey, SigningKey, SingleCertAndKey};
use rustls::time_provider::TimeProvider;
use rustls::{CertificateError, ClientConfig, ClientConnection, DigitallySignedStruct, Error, SignatureScheme};

/// As in ../engine.ts.
#[repr(u32)]
enum Event {
    Ciphertext,
    Plaintext,
    Certificate,
    Established,
    Closed,
    Alert,
    Failure,
}

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    fn emit(event: Event, bytes: *const u8, length: usize);
    /// Takes a certificate, a message and a signature.
    fn is_signed(scheme: u32, a: *const u8, a_length: usize, b: *const u8, b_length: usize, c: *const u8, c_length: usize) -> u32;
}

fn report(event: Event, bytes: &[u8]) {
    unsafe { emit(event, bytes.as_ptr(), bytes.len()) }
}

fn report_error(error: Error) {
    match error {
        Error::AlertReceived(alert) => report(Event::Alert, &[alert.into()]),
        _ => report(Event::Failure, format!("{error:?}").as_bytes()),
    }
}

thread_local!(static INPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) });

/// Returns where to write the argument of the next call.
#[unsafe(no_mangle)]
extern "C" fn input(length: usize) -> *mut u8 {
    INPUT.with_borrow_mut(|input| {
        input.resize(length, 0);
        input.as_mut_ptr()
    })
}

/// Reads a list of byte strings, each behind its length in four bytes.
fn fields(mut bytes: &[u8]) -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    while let Some((length, rest)) = bytes.split_first_chunk() {
        let (field, rest) = rest.split_at(u32::from_le_bytes(*length) as usize);
        all.push(field.to_vec());
        bytes = rest;
    }
    all
}

#[derive(Debug)]
struct Host;

impl SecureRandom for Host {
    fn fill(&self, bytes: &mut [u8]) -> Result<(), GetRandomFailed> {
        getrandom::getrandom(bytes).map_err(|_| GetRandomFailed)
    }
}

impl KeyProvider for Host {
    fn load_private_key(&self, key: PrivateKeyDer<'static>) -> Result<Arc<dyn SigningKey>, Error> {
        match &key {
            PrivateKeyDer::Pkcs8(der) => ring::sign::any_ecdsa_type(&key).or_else(|_| ring::sign::any_eddsa_type(der)),
            _ => ring::sign::any_ecdsa_type(&key),
        }
    }
}

/// rustls needs the time only to verify certificates and to resume sessions, and does neither here.
impl TimeProvider for Host {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(Duration::ZERO))
    }
}

/// Leaves certificates to the caller, because rustls refuses many that OpenSSL accepts, such as those of X.509 version 1.
impl ServerCertVerifier for Host {
    fn verify_server_cert(
        &self,
        _: &CertificateDer,
        _: &[CertificateDer],
        _: &ServerName,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let (scheme, [a, b, c]) = (u16::from(signed.scheme).into(), [certificate, message, signed.signature()]);
        match unsafe { is_signed(scheme, a.as_ptr(), a.len(), b.as_ptr(), b.len(), c.as_ptr(), c.len()) } {
            0 => Err(CertificateError::BadSignature.into()),
            _ => Ok(HandshakeSignatureValid::assertion()),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.verify_tls12_signature(message, certificate, signed)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        [0x403, 0x503, 0x603, 0x807, 0x808, 0x804, 0x805, 0x806, 0x401, 0x501, 0x601].map(SignatureScheme::from).to_vec()
    }
}

/// Input: a key as PKCS #8, then its certificates. `rsa_bits` is 0 for other keys than RSA. Returns null if the key cannot be used.
#[unsafe(no_mangle)]
extern "C" fn load_identity(index: u32, rsa_bits: usize) -> *mut Arc<CertifiedKey> {
    let mut parts = INPUT.with_borrow(|input| fields(input));
    let der = PrivateKeyDer::Pkcs8(parts.remove(0).into());
    let key = match rsa_bits {
        0 => Host.load_private_key(der),
        bits => Ok(Arc::new(rsa::RsaKey { index, bits }) as _),
    };
    let Ok(key) = key else { return null_mut() };
    Box::into_raw(Box::new(Arc::new(CertifiedKey::new(parts.into_iter().map(Into::into).collect(), key))))
}

fn configure(versions: u32, identity: Option<&Arc<CertifiedKey>>) -> Result<ClientConfig, Error> {
    let mut cipher_suites = ring::DEFAULT_CIPHER_SUITES.to_vec();
    // WebAssembly has no instructions for AES, so ChaCha20 is much faster.
    cipher_suites.sort_by_key(|suite| !matches!(u16::from(suite.suite()), 0x1303 | 0xcca8 | 0xcca9));
    let provider = CryptoProvider {
        cipher_suites,
        // The fastest comes first.
        kx_groups: vec![ring::kx_group::X25519, ring::kx_group::SECP256R1, ring::kx_group::SECP384R1],
        signature_verification_algorithms: WebPkiSupportedAlgorithms { all: &[], mapping: &[] },
        secure_random: &Host,
        key_provider: &Host,
    };
    let all = [(2, &rustls::version::TLS13), (1, &rustls::version::TLS12)];
    let versions: Vec<_> = all.iter().filter(|(bit, _)| versions & bit != 0).map(|(_, version)| *version).collect();
    let builder = ClientConfig::builder_with_details(Arc::new(provider), Arc::new(Host))
        .with_protocol_versions(&versions)?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(Host));
    let mut config = match identity {
        Some(identity) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity.clone()))),
        None => builder.with_no_client_auth(),
    };
    config.resumption = Resumption::disabled();
    Ok(config)
}

/// Input: the name for SNI, then the protocols for ALPN. `versions`: 1 for TLS 1.2, plus 2 for TLS 1.3. Returns null after a failure.
#[unsafe(no_mangle)]
extern "C" fn connect(versions: u32, identity: Option<&Arc<CertifiedKey>>) -> *mut ClientConnection {
    let mut parts = INPUT.with_borrow(|input| fields(input));
    // No name is sent for an address.
    let name = ServerName::try_from(parts.remove(0).as_slice())
        .map_or(std::net::Ipv4Addr::UNSPECIFIED.into(), |name| name.to_owned());
    let connection = configure(versions, identity)
        .and_then(|config| ClientConnection::new_with_alpn(Arc::new(config), name, parts))
        .map_err(report_error);
    let Ok(mut connection) = connection else { return null_mut() };
    connection.set_buffer_limit(None);
    flush(&mut connection);
    Box::into_raw(Box::new(connection))
}

fn flush(connection: &mut ClientConnection) {
    let mut bytes = Vec::new();
    while connection.wants_write() && connection.write_tls(&mut bytes).is_ok() {}
    if !bytes.is_empty() {
        report(Event::Ciphertext, &bytes);
    }
}

/// Reports the version and the cipher suite in two bytes each, then the protocol of ALPN.
fn report_established(connection: &ClientConnection) {
    for certificate in connection.peer_certificates().unwrap_or_default() {
        report(Event::Certificate, certificate);
    }
    let version = connection.protocol_version().map_or(0, u16::from).to_be_bytes();
    let suite = connection.negotiated_cipher_suite().map_or(0, |suite| suite.suite().into()).to_be_bytes();
    report(Event::Established, &[&version, &suite, connection.alpn_protocol().unwrap_or_default()].concat());
}

/// Returns whether the server has sent close_notify.
fn report_plaintext(connection: &mut ClientConnection) -> bool {
    let mut bytes = Vec::new();
    let result = connection.reader().read_to_end(&mut bytes);
    if !bytes.is_empty() {
        report(Event::Plaintext, &bytes);
    }
    !result.is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
}

fn process(connection: &mut ClientConnection, mut bytes: &[u8]) -> Result<(), Error> {
    while !bytes.is_empty() {
        let was_handshaking = connection.is_handshaking();
        connection.read_tls(&mut bytes).map_err(|error| Error::General(error.to_string()))?;
        let result = connection.process_new_packets();
        flush(connection);
        if was_handshaking && !connection.is_handshaking() {
            report_established(connection);
        }
        let is_closed = report_plaintext(connection);
        result?;
        if is_closed {
            report(Event::Closed, &[]);
            break;
        }
    }
    Ok(())
}

/// Input: bytes from the server.
#[unsafe(no_mangle)]
extern "C" fn receive(connection: &mut ClientConnection) {
    INPUT.with_borrow(|input| process(connection, input)).unwrap_or_else(report_error);
}

/// Input: plain text. Before the end of the handshake, rustls keeps it.
#[unsafe(no_mangle)]
extern "C" fn send(connection: &mut ClientConnection) {
    // It cannot fail, as the buffer has no limit.
    let _ = INPUT.with_borrow(|input| connection.writer().write_all(input));
    flush(connection);
}

#[unsafe(no_mangle)]
extern "C" fn finish(connection: &mut ClientConnection) {
    connection.send_close_notify();
    flush(connection);
}

#[unsafe(no_mangle)]
extern "C" fn release(_: Box<ClientConnection>) {}
