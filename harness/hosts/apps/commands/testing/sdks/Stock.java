import com.antithesis.sdk.Assert;
import com.antithesis.sdk.Lifecycle;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

public class Stock {
  public static void main(String[] args) throws InterruptedException {
    int stock = Integer.parseInt(System.getenv("STOCK"));
    var details = JsonNodeFactory.instance.objectNode().put("stock", stock);
    Assert.sometimes(stock == 0, "the stock runs out", details);
    Assert.always(stock >= 0, "the stock is never negative", details);
    Lifecycle.setupComplete(details);
    Thread.sleep(3_600_000);
  }
}
