import { Component } from './component.js';
import type { ComponentModules, Degradation } from './component.js';

/** All components of one coordinator, by name. */
export class Components {
  private readonly byName = new Map<string, Component>();

  constructor(private readonly modules: ComponentModules) {}

  /** Returns the component with this name, and creates it on first use. */
  get(name: string): Component {
    return this.byName.get(name) ?? this.add(new Component(name, this.modules));
  }

  /** Adds a component that was created before the kernel. */
  add(component: Component): Component {
    this.byName.set(component.name, component);
    return component;
  }

  /** Returns the components that are degraded now, sorted by name. */
  degraded(): Degradation[] {
    return [...this.byName.values()]
      .flatMap(({ degradation }) => degradation ?? [])
      .sort((left, right) => (left.component < right.component ? -1 : 1));
  }
}
