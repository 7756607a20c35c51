//! Signs with a client's RSA key. ring pads the message, with the simulator's randomness, and Node's OpenSSL applies the key, because
//! that takes ten times as long in WebAssembly.

use ring::signature::{RsaEncoding, RSA_PKCS1_SHA256, RSA_PSS_SHA256};
use rustls::sign::{Signer, SigningKey};
use rustls::{Error, SignatureAlgorithm, SignatureScheme};

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    /// Replaces the block by its signature.
    fn apply_rsa_key(key: u32, block: *mut u8, length: usize);
}

#[derive(Clone, Copy, Debug)]
pub struct RsaKey {
    /// Its index in ../engine.ts.
    pub index: u32,
    pub bits: usize,
}

#[derive(Debug)]
struct RsaSigner(RsaKey, SignatureScheme, &'static dyn RsaEncoding);

impl SigningKey for RsaKey {
    fn choose_scheme(&self, offered: &[SignatureScheme]) -> Option<Box<dyn Signer>> {
        let signers = [
            RsaSigner(*self, SignatureScheme::RSA_PSS_SHA256, &RSA_PSS_SHA256),
            RsaSigner(*self, SignatureScheme::RSA_PKCS1_SHA256, &RSA_PKCS1_SHA256),
        ];
        Some(Box::new(signers.into_iter().find(|signer| offered.contains(&signer.1))?))
    }

    fn algorithm(&self) -> SignatureAlgorithm {
        SignatureAlgorithm::RSA
    }
}

impl Signer for RsaSigner {
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, Error> {
        let Self(key, _, encoding) = self;
        let mut block = vec![0; key.bits.div_ceil(8)];
        let digest = ring::digest::digest(encoding.digest_alg(), message);
        // ring does not promise to keep this method, and does not export the type around its number of bits.
        #[allow(deprecated)]
        encoding
            .encode(digest, &mut block, unsafe { std::mem::transmute(key.bits) }, &ring::rand::SystemRandom::new())
            .map_err(|_| Error::General("the key is too short".into()))?;
        unsafe { apply_rsa_key(key.index, block.as_mut_ptr(), block.len()) };
        Ok(block)
    }

    fn scheme(&self) -> SignatureScheme {
        self.1
    }
}
