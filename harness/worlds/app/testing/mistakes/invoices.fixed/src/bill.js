import { db } from "./db.js";

export const bill = db.transaction((customer, total) => {
  const invoice = db.prepare("insert into invoices (customer, total) values (?, ?) returning *").get(customer, total);
  db.prepare("update customers set owes = owes + ? where id = ?").run(total, customer);
  return invoice;
});
