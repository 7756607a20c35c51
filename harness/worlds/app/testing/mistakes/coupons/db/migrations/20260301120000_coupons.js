exports.up = (knex) =>
  knex.schema
    .createTable("coupons", (table) => {
      table.string("code").primary();
      table.integer("percent").notNullable();
      table.boolean("used").notNullable().defaultTo(false);
    })
    .createTable("redemptions", (table) => {
      table.increments();
      table.string("code").references("coupons.code");
      table.string("customer").notNullable();
    });

exports.down = (knex) => knex.schema.dropTable("redemptions").dropTable("coupons");
