import { describe, expect, it } from "vitest";
import { Recording } from "../testing/recording.ts";
import type { Catalogue, FromRegistry } from "./messages.ts";
import { Registry } from "./registry.ts";

/** A registry with a lease of a second, and what it tells its clients. */
class RegistryFixture {
  private readonly recording = new Recording<FromRegistry>("registry1", ["registry1", "instance1"]);
  private readonly registry = new Registry(this.recording, {
    interval: 100,
    lease: 1_000,
    wait: 200,
    rise: 2,
    fall: 3,
  });
  private watches = 0;

  constructor() {
    this.registry.onStart();
  }

  at(ms: number): this {
    this.recording.elapsedMs = ms;
    return this;
  }

  registers(instance: string): this {
    this.registry.onMessage(instance, { type: "register" });
    return this;
  }

  /** The instance answers what it was asked at that time. */
  answers(instance: string, askedMs: number, draining = false): this {
    this.registry.onMessage(instance, { type: "alive", boot: 1, asked: { atMs: askedMs, boot: 1 }, draining });
    return this;
  }

  /** What a client hears that knows this version. Nothing, if the answer is held back. */
  watchCatalogue(version = 0): readonly string[] {
    this.recording.take();
    this.watches += 1;
    this.registry.onMessage("c1", { type: "watch", number: this.watches, version, boot: 1 });
    return this.heard();
  }

  heard(): readonly string[] {
    return this.recording.take("c1 <- ").flatMap((line) => {
      const { offers } = JSON.parse(line.slice("c1 <- ".length)) as Catalogue;
      return offers.map(({ instance, leftMs }) => `${instance} for ${leftMs} ms`);
    });
  }
}

describe("a registry", () => {
  it("offers an instance for a lease, counted from the question that it has answered", () => {
    const desk = new RegistryFixture().at(2_000).registers("instance1").at(2_400).answers("instance1", 2_000);
    expect(desk.watchCatalogue()).toEqual(["instance1 for 600 ms"]);
    expect(desk.at(3_001).watchCatalogue()).toEqual([]);
  });

  it("is not misled by an answer that was overtaken", () => {
    const desk = new RegistryFixture()
      .at(2_000)
      .registers("instance1")
      .answers("instance1", 1_900, true)
      .answers("instance1", 1_800);
    expect(desk.watchCatalogue()).toEqual([]);
  });

  it("gives no catalogue before the instances had the time to register", () => {
    const desk = new RegistryFixture().at(10).registers("instance1").answers("instance1", 10);
    expect(desk.watchCatalogue()).toEqual([]);
    expect(desk.at(1_005).watchCatalogue()).toEqual(["instance1 for 5 ms"]);
  });

  it("holds the answer back until something changes", () => {
    const desk = new RegistryFixture().at(2_000).registers("instance1").answers("instance1", 2_000);
    expect(desk.watchCatalogue(2)).toEqual([]);
    desk.registers("instance2").answers("instance2", 2_000);
    expect(desk.heard()).toEqual(["instance1 for 1000 ms", "instance2 for 1000 ms"]);
  });
});
