//! The only source of random bytes in the module: the simulator.

#[link(wasm_import_module = "host")]
unsafe extern "C" {
    fn fill(bytes: *mut u8, length: usize);
}

pub fn getrandom(bytes: &mut [u8]) -> Result<(), core::convert::Infallible> {
    unsafe { fill(bytes.as_mut_ptr(), bytes.len()) };
    Ok(())
}
