const { Pool } = require("pg");

const url = process.env.DATABASE_URL ?? "postgres://shop@localhost:5432/shop";
const pool = new Pool({ connectionString: url, allowExitOnIdle: true });

/** Creates the tables, and leaves one account with 100 in it. */
async function reset() {
  await pool.query(`
    create table if not exists accounts (id int primary key, balance int not null, is_closed boolean not null default false);
    create table if not exists users (id serial primary key, email text not null);
    create table if not exists members (id serial primary key, email text not null unique);
    create table if not exists pins (id serial primary key, account_id int not null references accounts, label text not null);
    create table if not exists audit (id serial primary key, action text not null);
    delete from pins; delete from users; delete from members; delete from audit; delete from accounts;
    insert into accounts values (1, 100)`);
}

module.exports = { pool, reset, url };
