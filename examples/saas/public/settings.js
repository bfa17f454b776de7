const [frame, user, button, output] = ['iframe', 'select', 'button', 'output'].map((name) =>
  document.querySelector(name),
);

async function call(path) {
  const response = await fetch(`/api/${path}?user=${user.value}`, { method: 'POST' });
  if (response.ok) return response.json();
  output.value = `Something went wrong (${response.status}).`;
  throw new Error(output.value);
}

/** A link works once, so each view needs a new one. */
async function openPortal() {
  frame.src = (await call('portal-link')).url;
}

user.addEventListener('change', openPortal);
button.addEventListener('click', async () => {
  output.value = `Parcel ${(await call('parcels')).parcel} is on its way.`;
});
// A session lasts an hour. Then the portal asks for a new link.
addEventListener('message', ({ source, data }) => {
  if (source === frame.contentWindow && data?.type === 'portal.expired') void openPortal();
});
await openPortal();
