export default { experimental: { cpus: 1, serverMinification: false } };
