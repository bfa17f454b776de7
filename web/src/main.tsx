import './styles/index.css';
import './app/frame.css';
import { QueryClientProvider } from '@tanstack/react-query';
import { RouterProvider } from '@tanstack/react-router';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { MillraceError } from './api/client';
import { explain } from './api/explain';
import { queryClient } from './api/query-client';
import { router } from './app/router';
import { Wording } from './components';
import { Message } from './features/labels/message';
import { followTheme } from './hooks/use-theme';

const words = {
  product: 'Millrace',
  explain(error: unknown) {
    if (!(error instanceof MillraceError)) return { text: explain(error) };
    const { topic, queue } = error.problem as { topic?: string; queue?: string };
    return {
      text: <Message text={explain(error)} topic={topic} subscription={queue} />,
      code: error.code,
    };
  },
};

followTheme();
createRoot(document.getElementById('root')!).render(
  <StrictMode>
    <QueryClientProvider client={queryClient}>
      <Wording value={words}>
        <RouterProvider router={router} />
      </Wording>
    </QueryClientProvider>
  </StrictMode>,
);
