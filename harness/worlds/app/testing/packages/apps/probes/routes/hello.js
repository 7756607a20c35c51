export default async function hello(app) {
  app.get("/hello", async () => ({ hello: 1 }));
}
