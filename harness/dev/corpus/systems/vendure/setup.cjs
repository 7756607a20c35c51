/** Creates the tables, and one product to buy. */

const { bootstrap, Populator, ProductService, ProductVariantService, RequestContextService } = require("@vendure/core");
const config = require("./config.cjs");

async function populate() {
  const app = await bootstrap(config(true));
  await app.get(Populator).populateInitialData({
    defaultLanguage: "en",
    defaultZone: "Europe",
    countries: [{ name: "Austria", code: "AT", zone: "Europe" }],
    taxRates: [{ name: "Standard", percentage: 20 }],
    shippingMethods: [{ name: "Post", price: 500 }],
    paymentMethods: [],
    collections: [],
  });
  const context = await app.get(RequestContextService).create({ apiType: "admin" });
  const translations = [{ languageCode: "en", name: "Lamp", slug: "lamp", description: "" }];
  const product = await app.get(ProductService).create(context, { translations });
  const variant = { productId: product.id, sku: "lamp", price: 1000, stockOnHand: 100, translations };
  await app.get(ProductVariantService).create(context, [variant]);
  process.exit(0);
}

populate();
