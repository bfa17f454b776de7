import type { ReactNode } from 'react';
import { Tab, TabList, TabPanel, Tabs } from 'react-aria-components/Tabs';

interface TabPanelsProps {
  label: string;
  /** The content of each tab, by its name. It leaves out undefined, null and false. */
  tabs: Record<string, ReactNode>;
}

/** Tabs that change a part of the page. For views with their own address, use `Tabs`. */
export function TabPanels({ label, tabs }: TabPanelsProps) {
  const names = Object.keys(tabs).filter((name) => (tabs[name] ?? false) !== false);
  return (
    <Tabs className="tab-panels">
      <TabList className="tabs" aria-label={label}>
        {names.map((name) => (
          <Tab key={name} id={name}>
            {name}
          </Tab>
        ))}
      </TabList>
      {names.map((name) => (
        <TabPanel key={name} id={name} className="stack">
          {tabs[name]}
        </TabPanel>
      ))}
    </Tabs>
  );
}
